using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing.Driver;
using Cluster.Locks.Inspection;
using Cluster.Membership.Protocol;
using Evidence = Cluster.Api.Contract.Evidence;
using FenceKind = Cluster.Api.Contract.FenceKind;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>A cluster in which every operation finds what it is about: a lock space, devices, operations of which one is held back, tokens.</summary>
internal static class ExampleCluster
{
    /// <summary>The token <c>t1a2b3c4</c>, as its bearer shows it.</summary>
    public const string JoinToken = "t1a2b3c4.kGl1uX0yq2mS5vT8wZ3bD6fH9jL2nP4r";

    private static readonly DateTime s_at = new(2026, 3, 14, 9, 26, 53, DateTimeKind.Utc);

    public static FakeCluster Make()
    {
        var cluster = new FakeCluster { OnInspect = Answer };
        for (int at = 0; at < cluster.Nodes.Count; at++)
        {
            cluster.Nodes[at] = cluster.Nodes[at] with { Addresses = [$"10.0.0.{at + 1}:7101"], Voting = true, Votes = 1, ChangedAt = s_at, Founder = true };
        }

        cluster.Groups.Add(LockAnswers.Group("disks"));
        cluster.Links = [new LinkDocument { Node = "n2", Connected = true, Heard = true, MessagesReceived = 1042, PulsesReceived = 9000, Paths = [] }];
        cluster.Plan = Plan();
        cluster.Devices.Add("bmc-n2", Device("bmc-n2", "n2", 17));
        cluster.Devices.Add("spare", Device("spare", "n9", 18));
        FenceOperationDocument closed = cluster.AddOperation("n3", FenceOperationPhase.Closed, Attempt());
        cluster.Replace(closed with { Evidence = Evidence.ObservedOff, Reason = "silent for 900 ms", Requester = "cluster", OpenedAt = s_at, ClosedAt = s_at.AddMilliseconds(160) });
        FenceOperationDocument held = cluster.AddOperation("n2", FenceOperationPhase.SeekingEvidence);
        cluster.Replace(held with { OpenedAt = s_at, Held = new FenceHoldDocument(FenceHoldCause.Window, "3 nodes were fenced within 10 minutes") });
        FenceDrill drill = cluster.AddDrill(new DrillOpen { Node = 2, Who = "ada" });
        (drill.Result, drill.Phase, drill.Operation) = (DrillResult.DrillPassed, DrillPhase.DrillRejoining, 74);
        drill.Evidence = Membership.Protocol.Evidence.ObservedOff;
        drill.Steps.Add(new DrillEntry { Text = "n2 is back on a new boot: level 1 is proven" });
        cluster.Proofs.Add(("n2", new LevelProof { Level = drill.Level, Drill = drill.Id }));
        SecretToken join = SecretToken.TryParse(JoinToken)!;
        cluster.Tokens.Add(new KnownToken(join.Id, join.SecretHash(), DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds(), 1, 0, "ada", false));
        cluster.EmitDown(1042);
        cluster.EmitDown(1050);
        return cluster;
    }

    public static FenceBench Bench() => new("ipmi");

    private static string Answer(ulong member, string text)
    {
        LockQuestion question = LockQuestion.Parse(text);
        return question.Topic switch
        {
            LockTopic.Member => LockAnswers.Member(),
            LockTopic.Resources => member == 11 ? LockAnswers.Contended("accounts/17") : LockAnswers.Resources([]),
            _ => """{"purged":1}""",
        };
    }

    private static KnownDevice Device(string name, string target, ulong version)
    {
        var config = new FenceDeviceConfig { Name = name, Agent = "ipmi", Level = 1, Targets = new TargetSelector() };
        config.Targets.Names.Add(target);
        config.Parameters.Add(new DeviceParameter { Name = "address", Value = "10.0.1.2" });
        return new KnownDevice(config, version, "ada", new DateTimeOffset(s_at).ToUnixTimeMilliseconds());
    }

    private static FenceAttemptDocument Attempt() => new()
    {
        Number = 1,
        Executor = "n2",
        Level = 1,
        Devices = ["bmc-n3"],
        Action = FenceAttemptAction.Off,
        State = FenceAttemptState.Succeeded,
        Evidence = Evidence.ObservedOff,
        Detail = "power is off",
        Device = "bmc-n3",
        StartedAt = s_at,
        TookMs = 151,
    };

    private static FencePlanDocument Plan() => new()
    {
        Node = "n3",
        Kind = FenceKind.Off,
        Possible = true,
        Obstacles = [],
        Steps = [new FencePlanStep(FenceAttemptAction.Off, 1, ["bmc-n3"], "n2", 0, 0, 30_000, true)],
        Then = [],
        NextLeaders = [],
        WaitBeforeMs = 0,
        WorstCaseMs = 30_000,
        PauseMs = 0,
        Readiness = FenceReadiness.Ready,
    };
}
