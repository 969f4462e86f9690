using Cluster.Api.Contract;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;
using Evidence = Cluster.Api.Contract.Evidence;
using FenceKind = Cluster.Api.Contract.FenceKind;
using Protocol = Cluster.Membership.Protocol;

namespace Cluster.Api.Page.Tests.Support;

/// <summary>Clusters as an operator meets them.</summary>
internal static class Scenes
{
    private const string Silent = "silent for 773 ms, no other member reaches it";

    /// <summary>Three nodes in order; one of them failed some hours ago and came back.</summary>
    public static FakeCluster Healthy()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        DateTimeOffset failed = now.AddHours(-5);
        var cluster = new FakeCluster
        {
            Name = "harbour",
            Nodes =
            [
                .. Enumerable.Range(1, 3).Select(id => FakeCluster.Node((uint)id, $"n{id}", NodeState.Up, 1, 2) with
                {
                    Addresses = [$"10.0.0.{id}:7100", $"10.0.1.{id}:7100"],
                    ChangedAt = (id == 3 ? failed : now.AddDays(-12)).UtcDateTime,
                    Readiness = FenceReadiness.Ready,
                    Labels = new Dictionary<string, string> { ["rack"] = $"b{id}" },
                }),
            ],
            Groups = [Group("accounts", 4), Group("invoices", 4)],
            OnInspect = LockScenes.Calm,
        };
        foreach (string node in cluster.Nodes.Select(node => node.Name))
        {
            foreach ((string device, int level) in new[] { ($"bmc-{node}", 1), ($"pdu-{node}", 2) })
            {
                var config = new FenceDeviceConfig { Name = device, Agent = "ipmi", Level = level, Targets = new TargetSelector() };
                config.Targets.Names.Add(node);
                cluster.Devices[device] = new KnownDevice(config, 7, "ada", now.AddDays(-12).ToUnixTimeMilliseconds());
            }

            cluster.Paths[node] = [.. Ways(node, cluster.Nodes.Select(each => each.Name).Where(each => each != node), now)];
        }

        cluster.Plan = Plan("n3");
        Failover(cluster, failed);
        return cluster;
    }

    /// <summary>The service <c>web</c> runs on n1, where it was restarted once.</summary>
    public static FakeCluster WithService()
    {
        FakeCluster cluster = Healthy();
        cluster.RunWebService();
        cluster.ReportWebService("n1", ServicePhase.Running, "the check of IPaddr2 timed out");
        return cluster;
    }

    /// <summary>n3 was just declared down, and n2 is at it.</summary>
    public static FakeCluster BeingFenced()
    {
        FakeCluster cluster = Healthy();
        BeginFencing(cluster);
        return cluster;
    }

    /// <summary>The same happens to a cluster that is looked at.</summary>
    public static void BeginFencing(FakeCluster cluster)
    {
        DateTimeOffset down = DateTimeOffset.UtcNow.AddMilliseconds(-900);
        Down(cluster, down);
        Open(cluster, down, new FenceAttemptDocument
        {
            Number = 1, Executor = "n2", Level = 1, Action = FenceAttemptAction.Off, Devices = ["bmc-n3"],
            State = FenceAttemptState.Running, Evidence = Evidence.None, StartedAt = down.AddMilliseconds(20).UtcDateTime,
        });
    }

    /// <summary>n3 is down, and its BMC refuses the password.</summary>
    public static FakeCluster FencingFailed()
    {
        FakeCluster cluster = Healthy();
        DateTimeOffset down = DateTimeOffset.UtcNow.AddMinutes(-4);
        Down(cluster, down);
        Open(cluster, down, Failed(1, down.AddMilliseconds(20), "bmc-n3", "authentication", "10.9.0.3 refused the password of user admin"),
            Failed(2, down.AddSeconds(31), "pdu-n3", "unreachable", "no answer from 10.9.1.3 within 5 s"));
        return cluster;
    }

    /// <summary>The node that answers has lost the others: it keeps what it learnt last, and knows only of itself that it waits.</summary>
    public static FakeCluster WithoutQuorum()
    {
        FakeCluster cluster = Healthy();
        (cluster.Quorate, cluster.Leader, cluster.LeaseHeld) = (false, null, false);
        cluster.Groups = [.. cluster.Groups.Select(group => group with { WaitsFor = ["quorum"], Waits = [new("quorum", "quorum")] })];
        return cluster;
    }

    /// <summary>Two programs that want what the other one holds.</summary>
    public static FakeCluster Deadlocked()
    {
        FakeCluster cluster = Healthy();
        cluster.OnInspect = LockScenes.Deadlock;
        return cluster;
    }

    /// <summary>An operation that is held back because too many were fenced lately.</summary>
    public static FenceOperationDocument HoldBack(FakeCluster cluster)
    {
        FenceOperationDocument held = cluster.Operations[^1] with { Held = new FenceHoldDocument(FenceHoldCause.Window, "2 nodes were fenced in the last 10 min, which is as many as may be") };
        cluster.Replace(held);
        return held;
    }

    /// <summary>What the node's fencing ends with.</summary>
    public static void Fence(FakeCluster cluster, FenceOperationDocument operation)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        cluster.Replace(operation with
        {
            Phase = FenceOperationPhase.Closed,
            Result = "fenced",
            Evidence = Evidence.ObservedOff,
            ClosedAt = now.UtcDateTime,
            Attempts =
            [
                new FenceAttemptDocument
                {
                    Number = 1, Executor = "n2", Level = 1, Action = FenceAttemptAction.Off, Device = $"bmc-{operation.Node}",
                    State = FenceAttemptState.Succeeded, Evidence = Evidence.ObservedOff, StartedAt = now.AddMilliseconds(-160).UtcDateTime, TookMs = 160,
                },
            ],
        });
        cluster.EmitAt(now, new ClusterEvent { Index = 9000, Ordinal = 1, FenceClosed = new FenceClosedEvent { Operation = operation.Id, Name = operation.Node, Outcome = "fenced" } });
    }

    private static void Down(FakeCluster cluster, DateTimeOffset at)
    {
        cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Down, DownReason = Silent, ChangedAt = at.UtcDateTime };
        cluster.Groups = [.. cluster.Groups.Select(group => group with
        {
            State = GroupState.Stopped,
            Members = [.. group.Members.Take(2)],
            Departed = [new DepartedMemberDocument(13, 2, "n3", 13, false)],
            WaitsFor = ["fencing of n3 (observed-off)"],
            Waits = [new("fencing", "fencing of n3 (observed-off)", "n3")],
        })];
        cluster.EmitAt(at, new ClusterEvent { Index = 8000, Ordinal = 1, NodeDown = new NodeDownEvent { Node = 3, Name = "n3", Incarnation = 13, Reason = Silent, SilentMs = 773 } });
        uint ordinal = 1;
        foreach (GroupDocument group in cluster.Groups)
        {
            cluster.EmitAt(at, new ClusterEvent { Index = 8000, Ordinal = ++ordinal, GroupStop = new GroupStopEvent { Group = group.Name, Generation = group.Generation, Reason = "n3 is down" } });
        }
    }

    private static void Open(FakeCluster cluster, DateTimeOffset at, params FenceAttemptDocument[] attempts)
    {
        FenceOperationDocument operation = cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence, attempts);
        cluster.Replace(operation with { Requester = "cluster", Reason = Silent, OpenedAt = at.UtcDateTime });
        foreach (FenceAttemptDocument attempt in attempts)
        {
            cluster.EmitAt(attempt.StartedAt, new ClusterEvent
            {
                Index = 8000 + (2 * attempt.Number), Ordinal = 1,
                FenceAttemptStarted = new FenceAttemptStartedEvent
                {
                    Operation = operation.Id, Attempt = attempt.Number, Name = "n3", ExecutorName = attempt.Executor, Level = attempt.Level, Action = AttemptAction.SwitchOff,
                },
            });
            if (attempt.State == FenceAttemptState.Failed)
            {
                cluster.EmitAt(attempt.StartedAt, new ClusterEvent
                {
                    Index = 8001 + (2 * attempt.Number), Ordinal = 1,
                    FenceAttemptEnded = new FenceAttemptEndedEvent
                    {
                        Operation = operation.Id, Attempt = attempt.Number, Name = "n3", Action = AttemptAction.SwitchOff,
                        Failure = attempt.Failure, Detail = attempt.Detail, Device = attempt.Device, TookMs = attempt.TookMs ?? 0,
                    },
                });
            }
        }
    }

    private static FenceAttemptDocument Failed(uint number, DateTimeOffset at, string device, string failure, string detail) => new()
    {
        Number = number, Executor = "n2", Level = (int)number, Action = FenceAttemptAction.Off, Devices = [device], Device = device,
        State = FenceAttemptState.Failed, Evidence = Evidence.None, Failure = failure, Detail = detail, StartedAt = at.UtcDateTime, TookMs = 5000,
    };

    private static GroupDocument Group(string name, ulong generation) => new()
    {
        Name = name,
        Url = $"/v1/groups/{name}",
        State = GroupState.Ready,
        Generation = generation,
        RequiredEvidence = Evidence.ObservedOff,
        Members = [.. Enumerable.Range(1, 3).Select(id => new GroupMemberDocument(10 + (ulong)id, id - 1, $"n{id}", 10 + (ulong)id, $"10.0.0.{id}:7400", generation))],
        Departed = [],
        WaitsFor = [],
    };

    private static IEnumerable<KnownPath> Ways(string node, IEnumerable<string> others, DateTimeOffset now) =>
        others.SelectMany(from => new[] { "bmc", "pdu" }.Select(kind => new KnownPath($"{kind}-{node}", 7, from, true, "", "", "", now.AddSeconds(-40).ToUnixTimeMilliseconds())));

    private static FencePlanDocument Plan(string node) => new()
    {
        Node = node,
        Kind = FenceKind.Reboot,
        Possible = true,
        Obstacles = [],
        Steps =
        [
            new Contract.FencePlanStep(FenceAttemptAction.Off, 1, [$"bmc-{node}"], "n2", 0, 0, 20_000, true),
            new Contract.FencePlanStep(FenceAttemptAction.Off, 2, [$"pdu-{node}"], "n2", 0, 0, 20_000, true),
        ],
        Then = [new Contract.FencePlanStep(FenceAttemptAction.On, 1, [$"bmc-{node}"], "n2", 0, 0, 20_000, true)],
        WaitBeforeMs = 760,
        WorstCaseMs = 41_000,
        PauseMs = 5000,
        Readiness = FenceReadiness.Ready,
    };

    /// <summary>The events of a failover as the demo of this project has it, and its operation.</summary>
    private static void Failover(FakeCluster cluster, DateTimeOffset at)
    {
        FenceOperationDocument operation = cluster.AddOperation("n3", FenceOperationPhase.Closed, new FenceAttemptDocument
        {
            Number = 1, Executor = "n2", Level = 1, Action = FenceAttemptAction.Off, Devices = ["bmc-n3"], Device = "bmc-n3",
            State = FenceAttemptState.Succeeded, Evidence = Evidence.ObservedOff, StartedAt = at.AddMilliseconds(4).UtcDateTime, TookMs = 158,
        });
        cluster.Replace(operation with
        {
            Requester = "cluster", Reason = Silent, Evidence = Evidence.ObservedOff, Result = "powered-on", OpenedAt = at.UtcDateTime, ClosedAt = at.AddMilliseconds(240).UtcDateTime,
        });
        (int Ms, ClusterEvent Told)[] events =
        [
            (0, new ClusterEvent { NodeDown = new NodeDownEvent { Node = 3, Name = "n3", Incarnation = 9, Reason = Silent, SilentMs = 773 } }),
            (0, new ClusterEvent { GroupStop = new GroupStopEvent { Group = "accounts", Generation = 3, Reason = "n3 is down" } }),
            (0, new ClusterEvent { GroupStop = new GroupStopEvent { Group = "invoices", Generation = 3, Reason = "n3 is down" } }),
            (0, new ClusterEvent { FenceOpened = new FenceOpenedEvent { Operation = operation.Id, Name = "n3", Incarnation = 9, Kind = Protocol.FenceKind.Reboot, Reason = Silent, Requester = "cluster" } }),
            (4, new ClusterEvent { FenceAttemptStarted = new FenceAttemptStartedEvent { Operation = operation.Id, Attempt = 1, Name = "n3", ExecutorName = "n2", Level = 1, Action = AttemptAction.SwitchOff } }),
            (162, new ClusterEvent
            {
                FenceAttemptEnded = new FenceAttemptEndedEvent
                {
                    Operation = operation.Id, Attempt = 1, Name = "n3", Action = AttemptAction.SwitchOff, Succeeded = true, Evidence = Protocol.Evidence.ObservedOff, Device = "bmc-n3", TookMs = 158,
                },
            }),
            (162, new ClusterEvent { NodeFenced = new NodeFencedEvent { Node = 3, Name = "n3", Incarnation = 9, Evidence = Protocol.Evidence.ObservedOff, Operation = operation.Id } }),
            (198, new ClusterEvent { GroupReady = new GroupReadyEvent { Group = "accounts", Generation = 4 } }),
            (201, new ClusterEvent { GroupReady = new GroupReadyEvent { Group = "invoices", Generation = 4 } }),
            (240, new ClusterEvent { FenceClosed = new FenceClosedEvent { Operation = operation.Id, Name = "n3", Outcome = "powered-on" } }),
            (1640, new ClusterEvent { NodeUp = new NodeUpEvent { Node = 3, Name = "n3", Incarnation = 13, ApiUrl = "http://10.0.0.3:7200" } }),
        ];
        for (int each = 0; each < events.Length; each++)
        {
            (int ms, ClusterEvent told) = events[each];
            (told.Index, told.Ordinal) = ms == 0 ? (700UL, (uint)each + 1) : (700UL + (ulong)each, 1);
            cluster.EmitAt(at.AddMilliseconds(ms), told);
        }
    }
}
