using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Holders;

/// <summary>
/// A lock manager reduced to what membership owes it: one process that joins a group through its node's daemon, follows the group's events, and
/// as master of a resource grants it to itself for a while, if its node's lease holds at that very moment. It goes on holding what it holds until
/// it gives it up or is really dead, whatever the cluster believes. In a world with real locks it only keeps the group
/// membership, and a <see cref="LockMember"/> recovers and grants.
/// </summary>
internal sealed class ToyLockHolder
{
    /// <summary>Resources a group has.</summary>
    public const int Resources = 2;

    private readonly World _world;
    private readonly RandomStream _random;
    private readonly HolderInbox _inbox;
    private readonly HolderView _view;
    private readonly HolderLocks _locks;
    private readonly List<(Command Command, Action<CommandOutcome> Answer)> _unanswered = [];
    private readonly List<GroupStopEvent> _stopsWhileJoining = [];
    private EventPosition _heard;
    private Daemon? _daemon;
    private bool _ended;

    public ToyLockHolder(World world, Machine machine, string group, int processId, ulong nonce)
    {
        _world = world;
        _random = world.Stream($"holder {machine.Name} {processId}");
        Machine = machine;
        Group = group;
        ProcessId = processId;
        ProcessStart = (ulong)(machine.Clock.Now.Nanoseconds / 10_000_000);
        Nonce = nonce;
        Endpoint = $"{machine.Name}:{group}:{processId}";
        _view = new HolderView(Endpoint);
        _inbox = new HolderInbox(world, this, _random);
        _locks = new HolderLocks(world, this, _view, _random);
        Peers = world.Plan.MembersReport && !world.Plan.HasLocks ? new PeerModel(world, this) : null;
        world.Checks.Started(this);
        world.After(_random.Ms(0, 20), Work);
    }

    public Machine Machine { get; }

    public string Group { get; }

    public int ProcessId { get; }

    public ulong ProcessStart { get; }

    public ulong Nonce { get; }

    /// <summary>Tells this process from all others of the world.</summary>
    public string Endpoint { get; }

    public bool Alive { get; private set; } = true;

    /// <summary>The life of the node through which it joined, or asks to.</summary>
    public Incarnation Incarnation { get; private set; }

    /// <summary>This stay, once the join was answered.</summary>
    public MemberId Id { get; set; }

    public bool MemberKnown => Id != MemberId.None;

    public bool JoinPending { get; private set; }

    /// <summary>It gave up everything and left by its own wish.</summary>
    public bool Left { get; private set; }

    /// <summary>It has given up everything, and ends.</summary>
    public bool HasEnded => _ended;

    /// <summary>How far the lease reaches, by the machine's clock, as the daemon last said.</summary>
    public MonotonicTime LeaseDeadline { get; set; } = MonotonicTime.DistantPast;

    public bool Holds(int resource) => _locks.Holds(resource);

    /// <summary>It goes on as ever, but never acknowledges a generation again.</summary>
    public bool IsDeaf { get; private set; }

    /// <summary>Null for a member that reports nothing, and acknowledges without the others.</summary>
    public PeerModel? Peers { get; }

    public bool TakesInterim => _world.Plan.HasSessionsIn(Group) && !_world.Mutant.DeclinesInterim;

    public long HangsUntil { get; private set; } = long.MinValue;

    public bool Hangs => Machine.Paused || _world.Now < HangsUntil;

    /// <summary>The process ids of the clients that have outlived its membership and still hold a lock.</summary>
    public int[] HoldingClients() =>
    [
        .. Machine.Clients.Where(client => client.Server == this && client.IsHolding).Select(client => client.ProcessId),
        .. Machine.LockNode?.Holders.Living(Id) ?? [],
    ];

    /// <summary>The process does nothing for a while and goes on holding what it holds, as one that is stopped by a signal does.</summary>
    public void Hang(long duration)
    {
        HangsUntil = Math.Max(HangsUntil, _world.Now + duration);
        _world.Trace.Line(Machine.Number, $"{Endpoint} hangs for {SimTime.Text(duration)}");
    }

    /// <summary>From now on it holds on to what it holds and acknowledges nothing.</summary>
    public void BecomeDeaf()
    {
        IsDeaf = true;
        _world.Trace.Line(Machine.Number, $"{Endpoint} acknowledges nothing any more");
    }

    /// <summary>Its node is drained: it leaves after a while.</summary>
    public void HearDrain() => _world.After(_random.LogMs(1, 1_500), () => _inbox.Post(Leave));

    /// <summary>An event of this process's own node arrives.</summary>
    public void Hear(ClusterEvent clusterEvent)
    {
        if (EventLog.PositionOf(clusterEvent) <= _heard)
        {
            return;
        }

        _heard = EventLog.PositionOf(clusterEvent);
        if (clusterEvent.KindCase == ClusterEvent.KindOneofCase.NodeChanged
            && clusterEvent.NodeChanged is { Draining: true } change
            && change.Node == Machine.Id.Value
            && Machine.Units is null)
        {
            HearDrain();
        }

        bool mine = clusterEvent.KindCase switch
        {
            ClusterEvent.KindOneofCase.GroupStop => clusterEvent.GroupStop.Group == Group,
            ClusterEvent.KindOneofCase.GroupStart => clusterEvent.GroupStart.Group == Group,
            ClusterEvent.KindOneofCase.GroupReady => clusterEvent.GroupReady.Group == Group,
            _ => false,
        };
        if (mine)
        {
            _inbox.Post(() => Follow(clusterEvent));
        }
    }

    /// <summary>The daemon says that this stay is over: what is held is given up at once, and the process ends soon after.</summary>
    public void EndStay(string reason) => _inbox.Post(() =>
    {
        if (Left)
        {
            Exit("it left, and no daemon is there to answer");
        }

        if (_ended)
        {
            return;
        }

        _ended = true;
        _locks.ReleaseAll();
        _world.Trace.Line(Machine.Number, $"{Endpoint} leaves its group: {reason}");
        _world.After(_random.LogMs(1, 300), () => Exit("its group membership has ended"));
    });

    /// <summary>The daemon was started anew: whoever dealt with its former life must end.</summary>
    public void DaemonRestarted(int life)
    {
        if (_daemon is not null && _daemon.Life != life)
        {
            _world.After(_random.LogMs(5, 300), () => EndStay("the daemon was restarted"));
        }
    }

    /// <summary>Connects to a daemon that resumes its incarnation, and goes on after the last event that it has heard.</summary>
    public void Reconnect(Daemon daemon)
    {
        _daemon = daemon;
        daemon.Attach(this);
        EventLog events = daemon.Core.State.Events;
        for (int offset = events.OffsetAfter(_heard); offset < events.Count; offset++)
        {
            Hear(events[offset]);
        }
    }

    /// <summary>Asks a daemon that has resumed for what a former one did not answer.</summary>
    public void RepeatRequests(Daemon daemon)
    {
        if (_daemon == daemon && Incarnation == daemon.Core.Incarnation)
        {
            Array.ForEach([.. _unanswered], Send);
        }
    }

    /// <summary>Gives up everything, then leaves the group.</summary>
    public void Leave()
    {
        if (_ended || !MemberKnown || _daemon is null)
        {
            return;
        }

        _ended = true;
        _locks.ReleaseAll();
        Left = true;
        _world.Trace.Line(Machine.Number, $"{Endpoint} leaves");
        Ask(
            new Command { GroupLeave = new GroupLeave { Group = Group, Member = Id.Value, Holders = { HoldingClients() } } },
            _ => _inbox.Post(() => Exit("it left")));
    }

    /// <summary>The process dies alone; its supervisor replaces it.</summary>
    public void Exit(string why)
    {
        if (!Alive)
        {
            return;
        }

        Die(why);
        Machine.Forget(this);
        Machine.StartHolderLater(Group);
    }

    /// <summary>The process is gone, and with it all that it held.</summary>
    public void Die(string why)
    {
        _locks.ReleaseAll();
        Alive = false;
        _world.Trace.Line(Machine.Number, $"{Endpoint} is dead: {why}");
    }

    /// <summary>Something arrives from another member. While the process hangs it waits, and order is kept.</summary>
    public void Receive(Action action) => _inbox.Receive(action);

    private void Follow(ClusterEvent clusterEvent)
    {
        if (_world.Plan.HasLocks)
        {
            _locks.Follow(clusterEvent);
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.GroupStop:
                _view.Stop();
                Peers?.Stop(clusterEvent.GroupStop);
                NoticeDeparture(clusterEvent.GroupStop);
                break;
            case ClusterEvent.KindOneofCase.GroupStart when !_world.Plan.HasLocks && _view.Start(clusterEvent.GroupStart) && !_ended:
                ulong generation = _view.Generation;
                _locks.ReleaseUnmastered();
                Peers?.Start(clusterEvent.GroupStart);
                if (Peers is null)
                {
                    _world.After(_random.LogMs(0.5, 20), () => _inbox.Post(() => Acknowledge(generation)));
                }

                break;
            case ClusterEvent.KindOneofCase.GroupReady:
                _view.Ready(clusterEvent.GroupReady.Generation);
                break;
        }
    }

    /// <summary>As the client library does, it keeps what arrives before the answer to its join: that may name it.</summary>
    private void NoticeDeparture(GroupStopEvent stop)
    {
        if (!MemberKnown)
        {
            _stopsWhileJoining.Add(stop);
        }
        else if (stop.Departed.Contains(Id.Value) && stop.SetsAside)
        {
            _inbox.Post(() => Exit("it leaves its clients to a successor"));
        }
        else if (stop.Departed.Contains(Id.Value))
        {
            EndStay(stop.Reason);
        }
    }

    public void Acknowledge(ulong generation)
    {
        if (IsDeaf)
        {
            return;
        }

        if (_ended || !MemberKnown)
        {
            // The answer to the join comes a moment after its event.
            if (!_ended)
            {
                _world.After(_random.Ms(0.2, 1), () => _inbox.Post(() => Acknowledge(generation)));
            }

            return;
        }

        Ask(
            new Command { GroupAck = new GroupAck { Group = Group, Generation = generation, Member = Id.Value } },
            static _ => { });
    }

    private void Work()
    {
        if (!Alive)
        {
            return;
        }

        if (Hangs || _ended)
        {
            _inbox.Drain();
        }
        else
        {
            // A process that goes on after a pause may act before it reads what came in meanwhile: the lease must stop it then.
            if (_random.Chance(0.7))
            {
                _inbox.Drain();
            }

            // What came in may have ended it: it has given up everything then, and takes nothing any more.
            if (!_ended && Alive)
            {
                TryJoin();
                _locks.Manage();
                if (MemberKnown && Peers?.Step(_daemon!) == true)
                {
                    Acknowledge(_view.Generation);
                }
            }
        }

        if (Alive && !Hangs)
        {
            _locks.Feed();
            _locks.Tick(_daemon);
        }

        _world.After(_world.Plan.NextTurn(_random), Work);
    }

    private void TryJoin()
    {
        if (JoinPending || MemberKnown || Machine.Daemon is not Daemon daemon || daemon.Paused || daemon.Core.Incarnation == Incarnation.None || daemon.Core.IsStoppedWithoutQuorum
            || (daemon.Core.IsGuarded && daemon.Core.LeaseDeadline == MonotonicTime.DistantPast))
        {
            return;
        }

        JoinPending = true;
        _daemon = daemon;
        Incarnation = daemon.Core.Incarnation;
        _heard = daemon.Core.State.Events.Last;
        daemon.Attach(this);
        GroupJoin join = new()
        {
            Group = Group,
            Node = Machine.Id.Value,
            Incarnation = Incarnation.Value,
            Endpoint = Endpoint,
            Nonce = Nonce,
            RequiredEvidence = _world.Plan.RequiredEvidence(Group),
            LateMember = _world.Plan.FateIn(Group),
            ProcessId = ProcessId,
            ProcessStart = ProcessStart,
            Reports = Peers is not null || _world.Plan.HasLocks,
            TakesInterim = TakesInterim,
        };

        // The daemon takes the answer even when the process is gone: it must tell the group that the member ended.
        Ask(new Command { GroupJoin = join }, outcome =>
        {
            JoinPending = false;
            if (outcome.Accepted)
            {
                Id = new MemberId(outcome.Id);
                _stopsWhileJoining.ForEach(NoticeDeparture);
                if (_world.Plan.HasLocks)
                {
                    // The daemon makes the first report itself, so that a member that hangs before its own is found.
                    LocalMemberReport first = new(Group, Id, "", Reports: true, [], []);
                    _world.After(0, () => _daemon.Input(now => _daemon.Core.MemberReported(first, now)));
                }
            }
            else
            {
                EndStay(outcome.Detail);
            }
        });
    }

    private void Ask(Command command, Action<CommandOutcome> answer)
    {
        _unanswered.Add((command, answer));
        Send(_unanswered[^1]);
    }

    private void Send((Command Command, Action<CommandOutcome> Answer) request) =>
        _daemon!.Submit(request.Command.Clone(), outcome =>
        {
            if (_unanswered.Remove(request))
            {
                request.Answer(outcome);
            }
        });
}
