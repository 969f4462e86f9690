using Cluster.Consensus;
using Cluster.Locks;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Sessions;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.LockSpaces;

/// <summary>
/// The real lock core in a simulated process, driven as <c>LockSpaceHost</c> drives it: by the group's events, the node's lease
/// and clock, and the other members' messages. It exists from the answer to the join on.
/// </summary>
internal sealed class LockMember
{
    private static readonly TimeSpan s_reportInterval = TimeSpan.FromSeconds(1);

    // About as long as a message takes, so that other inputs come between two slices.
    private static readonly long s_sliceGap = SimTime.Ms(0.2);

    private readonly World _world;
    private readonly LockSpaceChecker _space;
    private readonly UserLocks _users;
    private readonly SortedSet<MemberId> _disconnected = [];
    private MonotonicTime _leaseGiven = MonotonicTime.DistantPast;
    private MonotonicTime _reportAt;
    private bool _isSliceQueued;

    public LockMember(World world, ToyLockHolder process)
    {
        _world = world;
        _space = world.Checks.LockSpaces.First(space => space.Group == process.Group);
        _reportAt = process.Machine.Clock.Now + s_reportInterval;
        Process = process;
        Core = new LockSpaceCore(LockThresholds.OptionsOf(world, process));
        _users = new UserLocks(Core, new HostCounters([])) { KeepsOrphans = process.Group != world.Plan.Groups[0] };
        Workload = new LockWorkload(world, this, _users, _space, world.Stream($"users of {process.Endpoint}"));
        _space.Joined(this);
        Server = world.Plan.HasSessionsIn(process.Group) ? new LockServer(world, this, _users, Machine.LockNode!) : null;
        Server?.Start();
    }

    public ToyLockHolder Process { get; }

    public LockSpaceCore Core { get; }

    public LockWorkload Workload { get; }

    /// <summary>Null unless it serves client processes. Its own users then make only the last requests.</summary>
    public LockServer? Server { get; }

    public bool HoldsLease => Machine.Clock.Now < Process.LeaseDeadline;

    /// <summary>The locks that it mastered when it ended.</summary>
    public IReadOnlyList<LockId> MasteredAtEnd { get; private set; } = [];

    /// <summary>The walks that it has interrupted and continued in a later step.</summary>
    public int Slices { get; private set; }

    /// <summary>The steps after which it had more packed locks than before.</summary>
    public int Packings { get; private set; }

    private Machine Machine => Process.Machine;

    public bool Holds(LockId id) => !_users.IsEnded && _users.Find(id) is { IsHeld: true };

    public void Follow(ClusterEvent change)
    {
        if (change.GroupStart is { } start && start.Members.Any(member => member.Member == Core.Self.Value))
        {
            UnfencedMember[] unfenced =
            [
                .. start.Unfenced.Select(each =>
                    new UnfencedMember(MembersOf([each.Member])[0], new(each.LastGeneration)) { Summary = each.Summary }),
            ];
            Step(now => Core.Start(new(start.Generation), MembersOf(start.Members), MembersOf(start.Departed), unfenced, now));
        }
        else if (change.GroupStop is { } stop && !stop.Departed.Contains(Core.Self.Value))
        {
            Step(now =>
            {
                Core.Stop(new Generation(stop.Generation), [.. stop.Departed.Select(id => new MemberId(id))], now);
                Core.NoteUnfenced([.. stop.Unfenced.Select(id => new MemberId(id))]);
            });
            if (_world.Mutant.RecoversBeforeStart && Core.Members.Any(member => stop.Departed.Contains(member.Id.Value)))
            {
                GroupMember[] gone = [.. Core.Members.Where(member => stop.Departed.Contains(member.Id.Value))];
                Step(now => Core.Start(Core.Generation.Next, [.. Core.Members.Except(gone)], gone, now));
            }
        }
    }

    /// <summary>A user acts, the timer fires, and once a second the member reports to its daemon.</summary>
    public void Tick(Daemon daemon)
    {
        _space.State.Look();
        if (!_users.IsEnded && _space.Includes(this))
        {
            Server?.Tick();
            if (Server is null || _space.IsFinishing)
            {
                Workload.Act();
            }
        }

        Step(now =>
        {
            if (Core.NextTick <= now)
            {
                Core.Tick(now);
            }
        });
        if (Machine.Clock.Now >= _reportAt)
        {
            _reportAt = Machine.Clock.Now + s_reportInterval;
            Report(daemon);
        }
    }

    /// <returns>Whether users lose a lock by this.</returns>
    public bool End()
    {
        if (Core.State == LockSpaceState.Ended)
        {
            return false;
        }

        MasteredAtEnd = [.. LockWorkload.Resources.SelectMany(Core.LocksOn).Select(each => each.Id)];
        Server?.End();
        _users.End("its process ends");
        Core.End("its process ends");
        Core.Effects.Clear();
        return Workload.HoldsAny;
    }

    /// <summary>Gives the core the node's lease and one input, and carries out the effects.</summary>
    public void Step(Action<MonotonicTime> input)
    {
        if (Core.State == LockSpaceState.Ended)
        {
            return;
        }

        MonotonicTime now = Machine.Clock.Now;
        _users.BeginStep(now);
        if (HoldsLease && Process.LeaseDeadline > _leaseGiven)
        {
            _leaseGiven = Process.LeaseDeadline;
            Core.SetLease(_leaseGiven, now);
            if (_world.Mutant.KeepsFirstLease)
            {
                _leaseGiven = MonotonicTime.DistantFuture;
            }
        }

        int packed = Core.Parts.Locks.PackedCount;
        input(now);
        Packings += Core.Parts.Locks.PackedCount > packed ? 1 : 0;
        Server?.StoreTestimonies();
        CarryOut();
        if (Core.HasBacklog && !_isSliceQueued)
        {
            _isSliceQueued = true;
            _world.After(s_sliceGap, () => Input(RunSlice));
        }
    }

    private void RunSlice(MonotonicTime now)
    {
        _isSliceQueued = false;
        Slices++;
        Core.Tick(now);
    }

    private static GroupMember[] MembersOf(IEnumerable<GroupMemberInfo> members) =>
    [
        .. members.OrderBy(each => each.Slot).Select(each =>
            new GroupMember(new(each.Member), each.Slot, new(each.Node), each.NodeName, new(each.Incarnation), each.Endpoint)),
    ];

    private void Report(Daemon daemon)
    {
        StalledPeers stalled = Core.FindStalledPeers();
        LocalMemberReport report = new(
            Process.Group,
            Core.Self,
            "",
            Reports: true,
            [.. stalled.Unreachable.Select(peer => peer.Value).Order()],
            [.. stalled.Awaited.Select(peer => peer.Value).Order()])
        {
            TakesInterim = Process.TakesInterim,
        };
        daemon.Input(now => daemon.Core.MemberReported(report, now));
    }

    private void CarryOut()
    {
        LockSpaceEffects effects = Core.Effects;
        if (effects.IsEmpty)
        {
            return;
        }

        _space.State.CheckEffects(this);
        _users.Reports.Deliver();
        effects.Messages.ForEach(Send);
        Generation[] recovered = [.. effects.Recovered];
        effects.Clear();
        foreach (Generation generation in recovered)
        {
            _world.Trace.Line(Machine.Number, $"{Process.Endpoint} has recovered {generation}");
            Process.Acknowledge(generation.Value);
        }
    }

    private void Send(OutgoingMessage outgoing)
    {
        MemberId to = outgoing.To;
        _space.Sending(this, to, outgoing.Message);
        if (_space.Find(to) is not { Process.Alive: true } peer || !_world.LockLinks.IsConnected(Machine, peer.Machine))
        {
            _disconnected.Add(to);
            return;
        }

        if (_disconnected.Remove(to))
        {
            _world.After(0, () => Input(now => Core.PeerReset(to, now)));
        }

        byte[] bytes = LockMessageCodec.Encode(outgoing.Message);
        _world.Trace.Mix(bytes);
        _world.LockLinks.Carry(
            Machine,
            peer.Machine,
            () => peer.Input(now => peer.Core.Receive(Core.Self, LockMessageCodec.Decode(bytes), now)));
    }

    private void Input(Action<MonotonicTime> input) => Process.Receive(() => Step(input));
}
