using System.Net.Sockets;
using Cluster.Api.Contract;
using Cluster.Runtime;
using Cluster.Transport;
using static Cluster.Api.Contract.AttentionCauses;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>States that no surface may show as healthy, each with its cause and the text that must name it.</summary>
internal static class BadStates
{
    private static readonly TimeSpan s_silent = TimeSpan.FromSeconds(12);

    public static IReadOnlyDictionary<string, Row> All { get; } = new Dictionary<string, Row>
    {
        ["two of three dead"] = new(NoQuorum, "does not hear n2, n3", LoseQuorum, 4, 4),
        ["restarted without quorum"] = new(NoQuorum, "sees no leader", Restart, 4, 4),
        ["bootstrap incomplete"] = new(Bootstrap, "nothing heard from n3", cluster =>
        {
            Restart(cluster);
            cluster.WaitsToTakePart = "nothing heard from n3";
        }, 4, 4),
        ["wait-for-all"] = new(WaitForAll, "waits for n3", cluster => (cluster.Quorate, cluster.Missing) = (false, ["n3"]), 4, 4),
        ["join refused"] = new(JoinRefused, "its former processes still run", cluster =>
        {
            (cluster.LeaseHeld, cluster.Role, cluster.Leader) = (false, ConsensusRole.Follower, "n2");
            cluster.Condition = new NodeCondition { JoinRefusal = "its former processes still run" };
        }, Readiness: 4),
        ["quorum lost after a refused join"] = new(NoQuorum, "sees no leader", cluster =>
        {
            LoseQuorum(cluster);
            cluster.Condition = new NodeCondition { JoinRefusal = "its former processes still run" };
        }, 4, 4),
        ["own name on loopback"] = new(ListensOnLoopback, "resolves to 127.0.1.1", cluster =>
        {
            Restart(cluster);
            cluster.Condition = new NodeCondition { LoopbackListener = "its name host1 resolves to 127.0.1.1" };
        }, 4, 4),
        ["commits stopped"] = new(CommitsStopped, "writes on n1 are not synced", cluster =>
        {
            StalledNodeDocument leader = new("n1", LogStallKind.LeaderDisk);
            cluster.Stall = new LogStallDocument(true, LogStallKind.LeaderDisk, [leader]);
        }, Readiness: 4),
        ["no fence device"] = new(NoFenceDevice, "fence device for n3", Third(node =>
            node with { FenceLevels = [], Readiness = FenceReadiness.Unknown }), Readiness: 4),
        ["devices not probed"] = new(FenceNotProbed, "of n3 is not probed yet", Third(node =>
            node with { Readiness = FenceReadiness.Unknown }), Readiness: 4),
        ["device broken"] = new(FenceNotReady, "bmc-n3 unreachable", Third(node =>
            node with { Readiness = FenceReadiness.NotReady, ReadinessBecause = "n2: bmc-n3 unreachable" }), Readiness: 4),
        ["one device broken"] = new(FenceDegraded, "pdu-n3 unreachable", Third(node =>
            node with { Readiness = FenceReadiness.Degraded, ReadinessBecause = "n2: pdu-n3 unreachable" })),
        ["node suspect"] = new(NodeSuspect, "n3 is suspect", Third(node =>
            node with { Suspect = new(DateTime.UtcNow.AddSeconds(-2), "tolerance", 6000) })),
        ["suspect in maintenance"] = new(NodeSuspect, "waits for it without a limit", Third(node =>
            node with { Maintenance = true, Suspect = new(DateTime.UtcNow.AddHours(-1), "maintenance") })),
        ["silent peer of two"] = new(NodeSuspect, "fencing begins after 6 s", cluster =>
        {
            LoseQuorum(cluster);
            cluster.Nodes[1] = cluster.Nodes[1] with { Suspect = new(DateTime.UtcNow, SuspicionDocument.TwoNode, 6000) };
        }, 4, 4),
        ["release delayed"] = new(ReleasePending, "the pods of n3 are not yet released", Third(node =>
            node with { State = NodeState.Fenced, PendingRelease = new(7, WorkloadDocument.Owed, "no answer") })),
        ["release refused"] = new(ReleasePending, "the pods of n3 will not be released", Third(node =>
            node with { State = NodeState.Fenced, PendingRelease = new(7, WorkloadDocument.Refused, "another machine") })),
        ["still tainted"] = new(ReleasePending, "n3 is still out of service", Third(node =>
            node with { PendingRelease = new(7, WorkloadDocument.Tainted) })),
        ["reboot loop"] = new(RebootLoop, "n3 is in a reboot loop", Third(node => node with { RebootLoop = true })),
        ["left off"] = new(RebootLoop, "n3 is left off", Third(node =>
            node with { State = NodeState.Fenced, RebootLoop = true, LeftOff = true })),
        ["node down"] = new(NodeDown, "n3 is down", Third(node => node with { State = NodeState.Down })),
        ["fencing fails"] = new(FencingFailed, "the BMC refused the password", FailFencing, Readiness: 4),
        ["voter left"] = new(VoterLeft, "its vote is missing", Third(node => node with { State = NodeState.Left })),
        ["never joined"] = new(NeverJoined, "n3 has never joined", Third(node => node with { State = NodeState.Absent })),
        ["member silent"] = new(NotHeard, "n1 does not hear n3", cluster => cluster.Peers[3] = FakeCluster.Link(3, s_silent)),
        ["connection refused"] = new(
            ConnectionRefused, "10.0.0.3:7100: connection refused", Fails(SocketError.ConnectionRefused)),
        ["name does not resolve"] = new(
            NameNotResolved, "the name does not resolve", Fails(SocketError.HostNotFound)),
        ["certificate of another CA"] = new(
            LinkTls, "not signed by this cluster's CA", Rejects("the certificate is not signed by this cluster's CA")),
        ["other cluster"] = new(LinkRejected, "this is cluster 'other'", Rejects("this is cluster 'other', not 'test'")),
        ["peer too old"] = new(LinkRejected, "understands feature level 9", cluster =>
            cluster.Peers[3] = FakeCluster.Link(3, null) with { Refusal = "node 3 understands feature level 9" }),
        ["second path down"] = new(LinkDown, "10.0.1.3:7100: connecting timed out", cluster =>
            cluster.Peers[3] = FakeCluster.Link(3, TimeSpan.Zero, null, new TimeoutException("connecting timed out"))),
        ["certificate expired"] = new(
            CertificateExpired, "certificate of n1 has expired", Own(new() { CertificateNotAfter = DateTimeOffset.UnixEpoch })),
        ["clock too fast"] = new(ClockRate, "clock of n1 runs too fast", Own(new() { ClockRate = 1.08 })),
        ["slow disk"] = new(SlowDisk, "log writes took 900 ms", Own(new() { SyncDuration = TimeSpan.FromMilliseconds(900) })),
        ["lost lockd"] = new(LockdMissing, "has lost its lockd", Own(new() { HasLostLockd = true })),
        ["late holder"] = new(LostLockHeld, "process 4711", Own(new() { KeptLocks = ["process 4711 keeps locks"] })),
        ["leaking user"] = new(UserShare, "user 4101", Own(new() { ReachedShares = ["user 4101 has reached its share"] })),
        ["refused joiner"] = new(CutOff, "no route", Own(new() { RefusedLockManagers = [("jobs", "no route")] })),
        ["wrong MTU"] = new(LinkMtu, "do not reach n2", Own(new() { NarrowPaths = [(2, "10.0.0.2:7300")] })),
        ["full disk, idle log"] = new(DiskFull, "disk of n1 is full", Own(new() { IsDiskFull = true })),
        ["full disk"] = new(LogDisk, "No space left on device", Own(new() { LogTrouble = "No space left on device" })),
        ["watchdog not petted"] = new(Watchdog, "not petted (poisoned)", cluster => cluster.Watchdog = new WatchdogDocument
        {
            Identity = "i6300ESB",
            TimeoutMs = 5000,
            SincePetMs = 900,
            MarginMs = 4100,
            Petted = false,
            Verdict = WatchdogVerdict.Poisoned,
        }),
    };

    /// <summary>A healthy cluster whose nodes advertise no API, so that the doctor asks only the test's own.</summary>
    public static FakeCluster Healthy()
    {
        var cluster = new FakeCluster();
        cluster.Nodes = [.. cluster.Nodes.Select(node => node with { ApiUrl = null })];
        return cluster;
    }

    public static FakeCluster Make(string name)
    {
        FakeCluster cluster = Healthy();
        All[name].Arrange(cluster);
        return cluster;
    }

    private static void LoseQuorum(FakeCluster cluster)
    {
        (cluster.Quorate, cluster.Leader, cluster.LeaseHeld, cluster.SinceLeader) = (false, null, false, s_silent);
        (cluster.Peers[2], cluster.Peers[3]) = (FakeCluster.Link(2, s_silent), FakeCluster.Link(3, s_silent));
    }

    private static void Restart(FakeCluster cluster)
    {
        (cluster.Quorate, cluster.Leader, cluster.LeaseHeld, cluster.SinceLeader) = (false, null, false, null);
        cluster.Nodes = [.. cluster.Nodes.Select(node => node with { State = NodeState.Absent, Incarnation = 0 })];
    }

    private static void FailFencing(FakeCluster cluster)
    {
        cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Down };
        cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence, new FenceAttemptDocument
        {
            Number = 1,
            Executor = "n1",
            Level = 1,
            Action = FenceAttemptAction.Off,
            State = FenceAttemptState.Failed,
            Evidence = Evidence.None,
            Failure = "authentication",
            Detail = "the BMC refused the password",
            StartedAt = DateTime.UnixEpoch,
        });
    }

    private static Action<FakeCluster> Third(Func<NodeDocument, NodeDocument> change) =>
        cluster => cluster.Nodes[2] = change(cluster.Nodes[2]);

    private static Action<FakeCluster> Fails(Exception error) => cluster => cluster.Peers[3] = FakeCluster.Link(3, null, error);

    private static Action<FakeCluster> Fails(SocketError error) => Fails(new SocketException((int)error));

    private static Action<FakeCluster> Rejects(string reason) => Fails(new LinkRefusedException($"refused: {reason}"));

    private static Action<FakeCluster> Own(NodeCondition condition) => cluster => cluster.Condition = condition;

    /// <summary>The numbers are the exit codes of <c>quorum</c> and <c>readiness</c>, each about its own subject.</summary>
    internal sealed record Row(string Cause, string Text, Action<FakeCluster> Arrange, int Quorum = 0, int Readiness = 0);
}
