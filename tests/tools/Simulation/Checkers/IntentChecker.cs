using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// S4: no power switch acts without a committed attempt that names the executor, the level and the action; and no life is recorded as fenced without
/// something that was really observed. Of two voters one may act on an intent that stands, synced, in its own log.
/// </summary>
internal sealed class IntentChecker(World world, Facts facts) : Checker(world)
{
    private readonly SortedDictionary<(ulong Operation, uint Attempt), FenceAttemptStartedEvent> _intents = [];
    private readonly SortedSet<(ulong Operation, uint Target)> _observed = [];

    // Of one of two voters: intents in its own log, and what was observed on the strength of them.
    private readonly SortedDictionary<(uint Executor, int Life, uint Attempt), FenceOrder> _localIntents = [];
    private readonly SortedDictionary<(uint Executor, uint Target), (int Boot, int Level)> _observedLocally = [];
    private readonly SortedSet<uint> _arbiters = [];
    private readonly SortedDictionary<(ulong Operation, uint Attempt), long> _committedAt = [];

    // The newest change of what levels follow from, and when it was first known. It may be committed at once with an attempt that stands before it, or have been on its way when an
    // attempt behind it was proposed: the levels that one went by are not to be seen any more then.
    private ulong _levelsChangedAt;
    private long _levelsKnownMs;

    public override string Rule => "S4";

    public override void Committed(Daemon at, in LogEntry entry, bool first)
    {
        if (first
            && entry.Kind == EntryKind.Command
            && Command.Parser.ParseFrom(entry.Payload.Span).KindCase is Command.KindOneofCase.DeviceConfigure or Command.KindOneofCase.DeviceRemove
                or Command.KindOneofCase.TopologyConfigure or Command.KindOneofCase.NodeConfigure)
        {
            _levelsChangedAt = entry.Index.Value;
            _levelsKnownMs = Daemon.WallClockMs(World.Now);
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        if (clusterEvent.KindCase == ClusterEvent.KindOneofCase.FenceAttemptStarted)
        {
            FenceAttemptStartedEvent started = clusterEvent.FenceAttemptStarted;
            _intents.Add((started.Operation, started.Attempt), started);
            _committedAt.Add((started.Operation, started.Attempt), World.Now);
            RequireOrder(at, started, clusterEvent);
        }
        else if (clusterEvent is { KindCase: ClusterEvent.KindOneofCase.NodeAdded, NodeAdded.IsArbiter: true })
        {
            _arbiters.Add(clusterEvent.NodeAdded.Node);
        }
        else if (clusterEvent.KindCase == ClusterEvent.KindOneofCase.NodeFenced)
        {
            RequireObservation(clusterEvent.NodeFenced);
        }
    }

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        if (order.Operation.Value != 0)
        {
            return;
        }

        Standoff durable = executor.Machine.Disk.SyncedLog.HardState.Standoff;
        if (durable.Attempt != order.Attempt || World.MachineOf(durable.Peer.Value).Name != order.Target)
        {
            Fail($"{executor.Machine.Name} has {order.Target} switched off by its own attempt {order.Attempt}, but on its disk stands: {durable}");
        }

        bool isFirst = !_localIntents.Any(intent =>
            intent.Key.Executor == executor.Machine.Number && intent.Key.Life == executor.Life && intent.Value.Target == order.Target);
        _localIntents.Add((executor.Machine.Number, executor.Life, order.Attempt), order);
        NodeRecord? target = executor.Core.State.FindNode(durable.Peer);
        if (isFirst && order.Devices.Count > 0 && target is not null && executor.Core.State.Topology.LevelsOf(target)[0].Number != order.Level
            && !World.Inquiry.HasReportedOff(target, order.Level))
        {
            Fail($"{executor.Machine.Name} begins its own attempts on {order.Target} with level {order.Level}");
        }
    }

    public override void PowerActing(FenceOrder order, Daemon executor, Machine target)
    {
        if (order.Operation.Value == 0)
        {
            bool isNoted = _localIntents.TryGetValue((executor.Machine.Number, executor.Life, order.Attempt), out FenceOrder? noted)
                && noted.Target == target.Name && noted.Level == order.Level && noted.Devices.SequenceEqual(order.Devices);
            if (!isNoted || order.Action != AttemptAction.SwitchOff)
            {
                Fail($"{executor.Machine.Name} does {order.Action} to {target.Name} at level {order.Level} by its own attempt {order.Attempt}, which it never noted");
            }

            return;
        }

        if (!_intents.TryGetValue((order.Operation.Value, order.Attempt), out FenceAttemptStartedEvent? intent))
        {
            Fail($"{executor.Machine.Name} acts on {target.Name} for attempt {order.Operation}.{order.Attempt}, which is not committed");
        }

        if (World.MachineOf(intent.Executor) != executor.Machine || World.MachineOf(intent.Node) != target || intent.Action != order.Action || intent.Level != order.Level)
        {
            Fail($"{executor.Machine.Name} does {order.Action} to {target.Name} at level {order.Level}; attempt {order.Operation}.{order.Attempt} records {intent}");
        }

        if (!intent.Devices.SequenceEqual(order.Devices))
        {
            Fail($"{executor.Machine.Name} uses {string.Join(' ', order.Devices)}; attempt {order.Operation}.{order.Attempt} records {intent}");
        }

        long waited = World.Now - _committedAt[(order.Operation.Value, order.Attempt)];
        if (waited < SimTime.Ms(intent.DelayMs) / SimClock.FastestRate)
        {
            Fail($"{executor.Machine.Name} acts {SimTime.Text(waited)} after attempt {order.Operation}.{order.Attempt} was committed with a delay of {intent.DelayMs} ms");
        }
    }

    /// <summary>
    /// The lowest level comes first, and nobody is asked to stop itself. What one of two did by its own intent is recorded as the one attempt that worked, at its level: that the
    /// lowest came first there is seen when it is ordered.
    /// </summary>
    private void RequireOrder(Daemon at, FenceAttemptStartedEvent started, ClusterEvent told)
    {
        if (started.Action != AttemptAction.SwitchOff)
        {
            return;
        }

        if (started.Executor == started.Node)
        {
            Fail($"attempt f{started.Operation}.{started.Attempt} is to be carried out by its own target, {started.Name}");
        }

        NodeRecord? target = at.Core.State.FindNode(new NodeId(started.Node));
        bool isRecordOfOwn = target is not null
            && _observedLocally.TryGetValue((World.MachineOf(started.Executor).Number, World.MachineOf(started.Node).Number), out (int Boot, int Level) own)
            && own.Level == started.Level
            && own.Boot >= (facts.BootOf(target.Incarnation.Value) ?? 0);
        bool isSeen = target is not null && !isRecordOfOwn && _levelsChangedAt < told.Index && _levelsKnownMs < told.AtUnixMs;
        if (started.Attempt != 1 || started.Devices.Count == 0 || !isSeen)
        {
            return;
        }

        if (started.DelayMs == 0 && World.Inquiry.HasReportedOff(target!, started.Level))
        {
            return;
        }

        FencePlanStep planned = new FencePlanner(at.Core.State, at.Core.Settings, NodeId.None).Plan(target!, FenceKind.Off).Steps[0];
        if (planned.Level.Number != started.Level)
        {
            Fail($"operation f{started.Operation} begins with level {started.Level}");
        }

        if (started.DelayMs < planned.DelayLeast.TotalMilliseconds || started.DelayMs > planned.DelayMost.TotalMilliseconds)
        {
            Fail($"operation f{started.Operation} begins after {started.DelayMs} ms, and the plan allows {planned.DelayLeast.TotalMilliseconds} to {planned.DelayMost.TotalMilliseconds} ms");
        }
    }

    public override void ObservedOff(FenceOrder order, Daemon executor, Machine target)
    {
        if (order.Operation.Value == 0)
        {
            _observedLocally[(executor.Machine.Number, target.Number)] = (target.Boot, order.Level);
        }
        else
        {
            _observed.Add((order.Operation.Value, target.Number));
        }
    }

    // Observed off in the boot in which that life ran, or a later one, by the own attempt of somebody whom the operation names: recorded afterwards, or as the
    // end of an attempt that had been named to it and was on its way.
    private bool WasObservedLocally(NodeFencedEvent fenced, Machine machine) => _intents.Any(intent =>
        intent.Key.Operation == fenced.Operation
        && _observedLocally.TryGetValue((World.MachineOf(intent.Value.Executor).Number, machine.Number), out (int Boot, int Level) own)
        && own.Boot >= (facts.BootOf(fenced.Incarnation) ?? 0));

    private void RequireObservation(NodeFencedEvent fenced)
    {
        Machine machine = World.MachineOf(fenced.Node);
        bool sameBoot = machine.IsOn && facts.BootOf(fenced.Incarnation) == machine.Boot;
        switch (fenced.Evidence)
        {
            case Evidence.ObservedOff when !_observed.Contains((fenced.Operation, machine.Number)) && !WasObservedLocally(fenced, machine):
                Fail($"i{fenced.Incarnation} of {machine.Name} counts as observed off by f{fenced.Operation}, but no agent observed that");
                break;
            case Evidence.ObservedOff when sameBoot:
                Fail($"i{fenced.Incarnation} of {machine.Name} counts as observed off, but the machine has kept running since that incarnation");
                break;
            case Evidence.FabricCut when !World.Plan.Devices.CutsOff || (sameBoot && !machine.IsCutOff):
                Fail($"i{fenced.Incarnation} of {machine.Name} counts as cut off, and is not");
                break;
            case Evidence.ConfirmedByHuman when !facts.IsConfirmed(fenced.Incarnation):
                Fail($"i{fenced.Incarnation} of {machine.Name} counts as confirmed by {fenced.Who}, who never confirmed it");
                break;
            case Evidence.ProcessExited:
                foreach (ToyLockHolder process in facts.ProcessesOf(fenced.Incarnation))
                {
                    if (process.Alive && process.MemberKnown && !process.Left && !facts.IsLeftToItsLease(process))
                    {
                        Fail($"all processes of i{fenced.Incarnation} of {machine.Name} count as ended, but {process.Endpoint} is alive");
                    }
                }

                break;
            case Evidence.LeaseExpired when _arbiters.Contains(fenced.Node):
            case Evidence.LeaseExpired when facts.ProcessesOf(fenced.Incarnation).Any(facts.IsLeftToItsLease):
                break;
            case Evidence.SelfFenced when World.Plan.Watchdog is null:
                Fail($"i{fenced.Incarnation} of {machine.Name} counts as stopped by its own watchdog, but no machine here has one");
                break;
            case Evidence.ObservedOff or Evidence.ConfirmedByHuman or Evidence.SelfFenced or Evidence.FabricCut:
                break;
            default:
                Fail($"i{fenced.Incarnation} of {machine.Name} is fenced on evidence {fenced.Evidence}, which nothing here can give");
                break;
        }
    }
}
