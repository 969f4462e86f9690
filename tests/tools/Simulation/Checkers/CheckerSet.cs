using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Network;
using Cluster.Simulation.Sessions;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>All checkers of a world, called after each thing that happens.</summary>
internal sealed class CheckerSet
{
    private readonly World _world;
    private readonly CommittedLogChecker _log;
    private readonly OneTruthChecker _truth;
    private readonly FenceLog _fences;
    private readonly Checker[] _all;

    public CheckerSet(World world)
    {
        _world = world;
        Facts = new Facts();
        _log = new CommittedLogChecker(world);
        _truth = new OneTruthChecker(world);
        _fences = new FenceLog(FenceBegan);
        Reads = new ReadChecker(world);
        Evidence = new EvidenceChecker(world, Facts);
        Restarts = new RestartChecker(world, Facts);
        Disturbances = new DisturbanceChecker(world);
        Kernels = new KernelChecker(world);
        Releases = new ReleaseChecker(world);
        Shutdowns = new ShutdownChecker(world);
        Containment = new ContainmentChecker(world);
        LockSpaces = world.Plan.HasLocks ? [.. world.Plan.Groups.Select(group => new LockSpaceChecker(world, group))] : [];
        _all =
        [
            Evidence,
            new LastResortChecker(world, _fences),
            new LeaderChecker(world),
            new LeaseChecker(world, Facts),
            new BootstrapChecker(world),
            new ExpiredLeaseChecker(world, Facts),
            new FenceBeforeRecoverChecker(world, Facts),
            new DepartureChecker(world),
            new IntentChecker(world, Facts),
            new DeadStaysDeadChecker(world),
            new TokenChecker(world),
            new DurabilityChecker(world),
            new ExclusionChecker(world, Facts),
            new StallChecker(world),
            new StaleOrderChecker(world),
            new NodeListChecker(world, Facts),
            new DrainChecker(world),
            new MaintenanceChecker(world),
            new KubeletChecker(world),
            new JoinTokenChecker(world),
            new VoterChecker(world),
            new FalseRollbackChecker(world),
            .. Of(world, Facts),
            new GovernorChecker(world, _fences),
            new PathChecker(world),
            new UnfencingChecker(world),
            Restarts,
            Disturbances,
            Kernels,
            Releases,
            Shutdowns,
            Containment,
            .. LockSpaces,
        ];
    }

    // Those that some plans need: they look at each step.
    private static IEnumerable<Checker> Of(World world, Facts facts)
    {
        if (world.Plan.Watchdog is not null)
        {
            yield return new WatchdogChecker(world, facts);
        }

        // A mishap's lying device or copy of a machine may end the wait.
        if (world.Plan is { HasTolerance: true, Mishap: Mishap.None })
        {
            yield return new ToleranceChecker(world, facts);
        }

        if (world.Plan.HasSinglePartialFaults)
        {
            yield return new BlameChecker(world, facts);
            yield return new SilentStallChecker(world, facts);
        }

        if (world.Plan.Quorum.WaitForAll)
        {
            yield return new AssemblyChecker(world);
        }

        if (world.Plan.Quorum.TwoNode)
        {
            yield return new StandoffChecker(world);
            yield return new TurnChecker(world);
        }

        if (world.Plan.Quorum.NoQuorum == NoQuorumPolicy.Stop)
        {
            yield return new NoQuorumChecker(world);
        }
    }

    /// <summary>What is true of processes and lives, for checkers to compare with what the cluster believes.</summary>
    public Facts Facts { get; }

    /// <summary>What fence devices really reported and did.</summary>
    public EvidenceChecker Evidence { get; }

    /// <summary>Which restarts must cost nothing.</summary>
    public RestartChecker Restarts { get; }

    /// <summary>Which machines a disturbance must cost nothing.</summary>
    public DisturbanceChecker Disturbances { get; }

    /// <summary>Which kernels have released their lock space.</summary>
    public KernelChecker Kernels { get; }

    /// <summary>Which workloads may be released.</summary>
    public ReleaseChecker Releases { get; }

    public ShutdownChecker Shutdowns { get; }

    /// <summary>Which requests of client processes must be answered.</summary>
    public ContainmentChecker Containment { get; }

    /// <summary>The lock spaces of real cores; none where the lock managers are models.</summary>
    public IReadOnlyList<LockSpaceChecker> LockSpaces { get; }

    /// <summary>What outsiders were told, and reads that must show it.</summary>
    public ReadChecker Reads { get; }

    /// <summary>Events that anybody has shown, in order.</summary>
    public int EventCount => _truth.Count;

    /// <summary>How many events of the one sequence a process has shown.</summary>
    public int ShownBy(Daemon daemon) => _truth.ShownBy(daemon);

    public void Committed(Daemon at, in LogEntry entry)
    {
        bool first = _log.Observe(at, entry);
        if (first)
        {
            _fences.Committed(entry);
            _world.Trace.Mix(entry.Payload.Span);
            if (_world.Trace.HasText)
            {
                string what = entry.Kind == EntryKind.Configuration ? "configuration" : MessageText.CommandText(entry.Payload);
                _world.Trace.Line(at.Machine.Number, $"commits {entry.Index}/{entry.Term} {what}");
            }
        }

        foreach (Checker checker in _all)
        {
            checker.Committed(at, entry, first);
        }
    }

    public void Written(Daemon at) => _log.Written(at);

    public void Restored(Daemon at, SnapshotMeta snapshot)
    {
        _world.Trace.Mix(snapshot.Index.Value);
        _world.Trace.Line(at.Machine.Number, $"takes over the snapshot {snapshot.Index}/{snapshot.Term}");
        _log.Restored(at, snapshot);
    }

    public void EventSeen(Daemon at, ClusterEvent clusterEvent)
    {
        bool first = _truth.Observe(at, clusterEvent);
        if (first && _world.Trace.HasText)
        {
            _world.Trace.Line(at.Machine.Number, $"event {clusterEvent}");
        }

        if (first)
        {
            _fences.Observe(clusterEvent, _world.Now);
        }

        foreach (Checker checker in _all)
        {
            checker.EventSeen(at, clusterEvent, first);
        }
    }

    public void Sending(Daemon from, in RaftMessage message)
    {
        foreach (Checker checker in _all)
        {
            checker.Sending(from, message);
        }
    }

    public void Sending(Daemon from, PeerMessage message)
    {
        foreach (Checker checker in _all)
        {
            checker.Sending(from, message);
        }
    }

    public void Stepped(Daemon daemon)
    {
        _fences.Flush();
        Facts.Stepped(daemon);
        foreach (Checker checker in _all)
        {
            checker.Stepped(daemon);
        }
    }

    public void Started(ToyLockHolder holder) => Facts.Started(holder);

    public void Granted(ToyLockHolder holder, int resource, ulong token)
    {
        _world.Trace.Mix(token);
        foreach (Checker checker in _all)
        {
            checker.Granted(holder, resource, token);
        }
    }

    private void FenceBegan(BegunFence fence) => Array.ForEach(_all, checker => checker.FenceBegan(fence));

    public void Ordered(FenceOrder order, Daemon executor)
    {
        _fences.Flush();
        foreach (Checker checker in _all)
        {
            checker.Ordered(order, executor);
        }
    }

    public void Reached(FenceOrder order, Daemon executor)
    {
        foreach (Checker checker in _all)
        {
            checker.Reached(order, executor);
        }
    }

    public void CalledBack(Daemon executor)
    {
        foreach (Checker checker in _all)
        {
            checker.CalledBack(executor);
        }
    }

    public void Launched(Daemon daemon)
    {
        foreach (Checker checker in _all)
        {
            checker.Launched(daemon);
        }
    }

    public void Asking(FenceOrder order, Daemon executor, Machine target)
    {
        foreach (Checker checker in _all)
        {
            checker.Asking(order, executor, target);
        }
    }

    public void PowerActing(FenceOrder order, Daemon executor, Machine target)
    {
        foreach (Checker checker in _all)
        {
            checker.PowerActing(order, executor, target);
        }
    }

    public void ObservedOff(FenceOrder order, Daemon executor, Machine target)
    {
        foreach (Checker checker in _all)
        {
            checker.ObservedOff(order, executor, target);
        }
    }
}
