using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>
/// Whole nodes on the built-in engine, under one clock. Datagrams pass unless a link is cut; TCP as the test decides. A
/// message or a write takes one step.
/// </summary>
internal sealed class StallCluster
{
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(10);
    private readonly List<Machine> _machines = [];
    private List<(Machine To, Action Arrive)> _underWay = [];

    public StallCluster(
        int size = 3,
        MembershipTiming? timing = null,
        uint featureLevel = FeatureLevels.Understood,
        ToleranceMutations mutations = default,
        Func<MembershipOptions, MembershipOptions>? configure = null)
    {
        timing ??= MembershipTiming.Lan;
        NodeId[] ids = [.. Enumerable.Range(1, size).Select(number => new NodeId((uint)number))];
        foreach (NodeId id in ids)
        {
            var raft = new RaftOptions
            {
                Self = id,
                Voters = ids,
                Seed = id.Value,
                HeartbeatInterval = timing.HeartbeatInterval,
                ElectionTimeoutMin = timing.ElectionTimeoutMin,
                ElectionTimeoutMax = timing.ElectionTimeoutMax,
            };
            var options = new MembershipOptions
            {
                Self = id,
                Nodes = [.. ids.Select(each => new ConfiguredNode(each, $"n{each.Value}"))],
                Nonce = 1000 * id.Value,
                BootId = $"boot-{id.Value}",
                Timing = timing,
                FeatureLevel = featureLevel,
                ToleranceMutations = mutations,
            };
            options = configure?.Invoke(options) ?? options;
            _machines.Add(new Machine(options, raft, Now));
        }

        Run(20 * timing.ElectionTimeoutMin.TotalSeconds);
        Assert.All(_machines, machine => Assert.True(machine.Node.LeaseDeadline > Now));
        WithoutLease.Clear();
    }

    public MonotonicTime Now { get; private set; } = new(1_000_000_000_000);

    public IReadOnlyList<Machine> Machines => _machines;

    public Machine Leader => _machines.Single(machine => machine.Node.Log.Status.IsLeader);

    public Machine[] Followers => [.. _machines.Where(machine => machine != Leader)];

    public ulong Term => _machines.Max(machine => machine.Node.Log.Status.Term.Value);

    /// <summary>Whether a TCP message with so many bytes of payload is lost between two nodes.</summary>
    public Func<Machine, Machine, int, bool> Drops { get; set; } = (_, _, _) => false;

    /// <summary>Whether everything from one node to another is lost.</summary>
    public Func<Machine, Machine, bool> IsCut { get; set; } = (_, _) => false;

    /// <summary>The running nodes that had no lease at some step since the cluster formed.</summary>
    public HashSet<NodeId> WithoutLease { get; } = [];

    public int StallMessages { get; private set; }

    /// <summary>Submits a command of about this size that changes nothing.</summary>
    public ulong Submit(Machine at, int bytes = 10) =>
        at.Node.Submit(new Command { GroupLeave = new GroupLeave { Group = new string('x', bytes), Member = 1 } }, Now);

    /// <summary>Submits a command whose caller gives up after 3 s, as those of the REST API do.</summary>
    public void SubmitAndGiveUp(Machine at, int bytes = 10)
    {
        ulong request = Submit(at, bytes);
        Run(3);
        at.Node.Forget(request);
    }

    public bool Commits(Machine at)
    {
        ulong request = Submit(at);
        Run(1);
        return at.Decided.Contains(request);
    }

    /// <summary>Time passes without a step, as when a hypervisor pauses all machines.</summary>
    public void Pause(TimeSpan span) => Now += span;

    public void Run(double seconds)
    {
        for (MonotonicTime end = Now + TimeSpan.FromSeconds(seconds); Now < end;)
        {
            Now += s_step;
            (List<(Machine To, Action Arrive)> arriving, _underWay) = (_underWay, []);
            foreach (Machine machine in _machines.Where(machine => machine.IsRunning))
            {
                machine.Node.Tick(Now, 0);
                machine.Sync(Now);
                arriving.FindAll(each => each.To == machine).ForEach(each => each.Arrive());
                CarryOut(machine);
                if (Now >= machine.Node.LeaseDeadline)
                {
                    WithoutLease.Add(machine.Id);
                }
            }
        }
    }

    private static int SizeOf(in RaftMessage message)
    {
        int bytes = message.Data.Length;
        foreach (LogEntry entry in message.Entries.Span)
        {
            bytes += entry.Payload.Length;
        }

        return bytes;
    }

    private void CarryOut(Machine from)
    {
        NodeEffects effects = from.Node.Effects;
        foreach (RaftMessage message in effects.RaftMessages)
        {
            bool isDatagram = message.Kind is RaftMessageKind.Heartbeat or RaftMessageKind.HeartbeatResponse;
            Send(from, message.To, isDatagram ? null : SizeOf(message), node => node.Receive(message, Now));
        }

        StallMessages += effects.StallMessages.Count;
        foreach (PeerMessage message in effects.Messages.Concat(from.KnowsStallMessages ? effects.StallMessages : []))
        {
            int? bytes = message switch { LinkProbe probe => probe.Padding.Length, LinkProbeAnswer => 0, _ => null };
            Send(from, message.To, bytes, node => node.Receive(message, Now));
        }

        from.Observe?.Invoke(effects);
        from.Point = effects.PointToStore ?? from.Point;
        from.Write(effects.Writes, Now);
        from.Decided.UnionWith(effects.Outcomes.Select(outcome => outcome.Request));
        StoredTiming? timing = effects.TimingToStore;
        effects.Clear();
        if (timing is not null)
        {
            from.Node.TimingStored(timing, Now);
        }
    }

    private void Send(Machine from, NodeId target, int? tcpBytes, Action<ClusterNode> receive)
    {
        Machine to = _machines[(int)target.Value - 1];
        if (!from.IsCutOff && !to.IsCutOff && !IsCut(from, to) && (tcpBytes is not { } bytes || !Drops(from, to, bytes)))
        {
            _underWay.Add((to, () => receive(to.Node)));
        }
    }

    internal sealed class Machine(MembershipOptions options, RaftOptions raft, MonotonicTime start)
    {
        private readonly Queue<(LogWrite Write, MonotonicTime At)> _writes = new();
        private readonly List<LogEntry> _entries = [];
        private HardState _hardState;
        private ulong _crashes;

        public NodeId Id => options.Self;

        public ClusterNode Node { get; private set; } = new(options, new RaftNode(raft, RecoveredLog.Empty, start), start, 0);

        public RestartPoint? Point { get; set; }

        public bool IsRunning { get; set; } = true;

        public bool IsCutOff { get; set; }

        /// <summary>False: it sends none of them, like a daemon of an earlier release.</summary>
        public bool KnowsStallMessages { get; set; } = true;

        /// <summary>How long a write takes until it is synced.</summary>
        public TimeSpan SyncTime { get; set; }

        public HashSet<ulong> Decided { get; } = [];

        /// <summary>Sees the effects of each step.</summary>
        public Action<NodeEffects>? Observe { get; set; }

        public void HangDisk() => SyncTime = TimeSpan.FromDays(1);

        public void Write(List<LogWrite> writes, MonotonicTime now) =>
            writes.ForEach(write => _writes.Enqueue((write, now)));

        public void Sync(MonotonicTime now)
        {
            while (_writes.TryPeek(out (LogWrite Write, MonotonicTime At) next) && now >= next.At + SyncTime)
            {
                LogWrite write = _writes.Dequeue().Write;
                _hardState = write.Kind == LogWriteKind.SaveHardState ? write.HardState : _hardState;
                if (write.Kind == LogWriteKind.Truncate)
                {
                    _entries.RemoveAll(entry => entry.Index >= write.From);
                }
                else if (write.Kind == LogWriteKind.Append)
                {
                    _entries.AddRange(write.Entries.Span);
                }

                Node.Persisted(write.Ticket, now);
            }
        }

        /// <summary>The next daemon starts at once, on the same boot and with what was synced.</summary>
        public void Crash(MonotonicTime now)
        {
            ulong nonce = options.Nonce + (1_000_000 * ++_crashes);
            MembershipOptions next = options with { Nonce = nonce, Resumes = Node.LocalIncarnation, RestartPoint = Point };
            RaftNode log = new(raft with { Seed = nonce }, new RecoveredLog(_hardState, null, [.. _entries]), now);
            (Node, Point) = (new ClusterNode(next, log, now, 0), null);
            _writes.Clear();
        }
    }
}
