using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Runtime.Wire;

namespace Cluster.Benchmarks.Scale.Virtual;

/// <summary>One node with one CPU: the daemon's core, engine and codecs, driven as its loop drives them.</summary>
internal sealed class VirtualMachine
{
    private readonly VirtualWorld _world;
    private readonly VirtualAgents _agents;
    private readonly VirtualProber _prober;
    private readonly List<(TimeSpan Delay, VirtualMachine Machine, Action Input)> _caused = [];
    private readonly Dictionary<ulong, Action<CommandOutcome>> _requests = [];
    private MonotonicTime _tickAt = MonotonicTime.DistantFuture;
    private MonotonicTime _regularTickAt;
    private TimeSpan _began;
    private ulong _written;
    private bool _isSyncing;

    public VirtualMachine(VirtualWorld world, uint id, IReadOnlyList<ConfiguredNode> initialMembers)
    {
        (_world, Id, Now) = (world, id, world.Now);
        MembershipTiming timing = world.Timing;
        ulong seed = (ulong)world.Random.NextInt64(1, long.MaxValue);
        RaftOptions raft = new()
        {
            Self = new NodeId(id),
            Voters = [.. initialMembers.Select(node => node.Id)],
            HeartbeatInterval = timing.HeartbeatInterval,
            ElectionTimeoutMin = timing.ElectionTimeoutMin,
            ElectionTimeoutMax = timing.ElectionTimeoutMax,
            ClockRateBound = timing.ClockRateBound,
            CommitNoticeDelay = NodeRuntimeOptions.CommitNoticeDelay,
            Seed = seed,
        };
        MembershipOptions options = new()
        {
            Self = raft.Self,
            Name = NameOf(id),
            Nodes = initialMembers,
            Nonce = seed,
            BootId = $"boot-{id}",
            ApiUrl = $"http://{NameOf(id)}",
            Timing = timing,

            // A thousand copies of the default history would not fit into one process.
            Limits = new HistoryLimits { EventsRetained = 1000 },
        };
        Core = new ClusterNode(options, new RaftNode(raft, RecoveredLog.Empty, Now), Now, WallClockMs);
        _agents = new VirtualAgents(world, this);
        _prober = new VirtualProber(world, this, _agents);
        _regularTickAt = Now + (timing.HeartbeatInterval * world.Random.NextDouble());
        ArmTick();
    }

    public uint Id { get; }

    public ClusterNode Core { get; }

    public VirtualLockManager? Locks { get; set; }

    /// <summary>During an input, when it began. Otherwise, when the CPU has finished all that it was given.</summary>
    public MonotonicTime Now { get; private set; }

    public TimeSpan Busy { get; private set; }

    public TimeSpan LongestInput { get; set; }

    public bool IsOff { get; set; }

    private long WallClockMs => 1_800_000_000_000 + (Now.Nanoseconds / 1_000_000);

    public static string NameOf(uint id) => $"n{id}";

    /// <summary>Runs one input as soon as the CPU is free. What it causes leaves when it has ended.</summary>
    public void Run(Action input)
    {
        if (IsOff)
        {
            return;
        }

        Now = MonotonicTime.Max(Now, _world.Now);
        _began = _world.CpuClock();
        input();
        CarryOut();
        TimeSpan cost = TimeSpan.FromTicks(Math.Max((_world.CpuClock() - _began).Ticks, 0));
        (Now, Busy, LongestInput) = (Now + cost, Busy + cost, cost > LongestInput ? cost : LongestInput);
        foreach (ClusterEvent change in Core.Effects.Events)
        {
            _world.EventSeen(this, change);
        }

        foreach ((TimeSpan delay, VirtualMachine machine, Action caused) in _caused)
        {
            _world.At(Now + delay, machine, caused);
        }

        Core.Effects.Clear();
        _caused.Clear();
        ArmTick();
    }

    /// <summary>Adds CPU time to the present input.</summary>
    public void Charge(TimeSpan cost) => _began -= cost;

    /// <summary>To be called during an input.</summary>
    public void After(TimeSpan delay, Action input) => _caused.Add((delay, this, input));

    /// <summary>To be called during an input.</summary>
    public void Submit(Command command, Action<CommandOutcome> decided) => _requests.Add(Core.Submit(command, Now), decided);

    /// <summary>To be called during an input.</summary>
    public void Send(NodeId to, byte[] bytes, bool isPeriodic, Action<VirtualMachine, byte[]> receive)
    {
        _world.Sent = _world.Sent.WithMessage(bytes.Length, isPeriodic);
        if (_world.Machines.TryGetValue(to.Value, out VirtualMachine? peer) && !_world.IsCut(Id, to.Value))
        {
            _caused.Add((VirtualWorld.Latency, peer, () => receive(peer, bytes)));
        }
    }

    private static byte[] Encode(in RaftMessage message)
    {
        if (RaftFrame.TryMake(message) is not { } frame)
        {
            return PeerCodec.Encode(message);
        }

        byte[] bytes = new byte[frame.Length];
        frame.Write(bytes);
        return bytes;
    }

    private static void Receive(VirtualMachine machine, byte[] bytes)
    {
        PeerMessage? other = null;
        if (!RaftFrameReader.TryRead(bytes, out RaftMessage raft) && !PeerCodec.TryDecode(bytes, out raft, out other))
        {
            throw new InvalidOperationException("a daemon can't decode what another has encoded");
        }

        if (other is null)
        {
            machine.Core.Receive(raft, machine.Now);
        }
        else
        {
            machine.Core.Receive(other, machine.Now);
        }
    }

    private void ArmTick()
    {
        MonotonicTime due = MonotonicTime.Min(_regularTickAt, Core.Log.TickDue);
        if (due < _tickAt)
        {
            _tickAt = due;
            _world.At(due, this, () => Tick(due));
        }
    }

    private void Tick(MonotonicTime due)
    {
        if (due == _tickAt)
        {
            Core.Tick(Now, WallClockMs);
            Locks?.Tick();
            _prober.Tick();
            _tickAt = MonotonicTime.DistantFuture;
            _regularTickAt = Now + (_world.Timing.HeartbeatInterval / (Core.IsCalm ? 1 : 3));
        }
    }

    private void CarryOut()
    {
        NodeEffects effects = Core.Effects;
        foreach (RaftMessage message in effects.RaftMessages)
        {
            Send(message.To, Encode(message), PeerCodec.IsPulse(message), Receive);
        }

        effects.Messages.AddRange(effects.StallMessages);
        foreach (PeerMessage message in effects.Messages)
        {
            Send(message.To, PeerCodec.Encode(message), message is LeaseRequest or LeaseGrant, Receive);
        }

        if (effects.Writes.Count > 0)
        {
            _written = effects.Writes[^1].Ticket;
            BeginSync();
        }

        foreach (Snapshot snapshot in effects.SnapshotSaves)
        {
            After(5 * VirtualWorld.Sync, () => Core.SnapshotSaved(snapshot.Meta, Now));
        }

        if (effects.HasNews)
        {
            CarryOutNews(effects);
        }
    }

    private void CarryOutNews(NodeEffects effects)
    {
        if (effects.TimingToStore is { } timing)
        {
            After(VirtualWorld.Sync, () => Core.TimingStored(timing, Now));
        }

        foreach ((ulong request, CommandOutcome outcome) in effects.Outcomes)
        {
            _requests.Remove(request, out Action<CommandOutcome>? decided);
            decided!(outcome);
        }

        effects.FenceOrders.ForEach(_agents.CarryOut);
        effects.PowerQuestions.ForEach(_agents.Ask);
        effects.Events.ForEach(change => Locks?.Follow(change));
    }

    /// <summary>One sync covers all that was written before it.</summary>
    private void BeginSync()
    {
        if (_isSyncing)
        {
            return;
        }

        _isSyncing = true;
        ulong ticket = _written;
        After(VirtualWorld.Sync, () =>
        {
            _isSyncing = false;
            Core.Persisted(ticket, Now);
            if (_written > ticket)
            {
                BeginSync();
            }
        });
    }
}
