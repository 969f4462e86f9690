namespace Cluster.Consensus.Tests.Support;

/// <summary>Voters with slow disks and links, in virtual time. Checks that no leader is elected within a promise (S2).</summary>
internal sealed class SlowCluster
{
    private readonly PriorityQueue<RaftMessage, (int DueMs, long Number)> _network = new();
    private readonly (ulong Written, ulong Syncing, ulong Synced, int DueMs)[] _disks;
    private (Term Term, MonotonicTime Until) _promise = (Term.Zero, MonotonicTime.DistantPast);
    private long _sent;
    private int _nowMs;

    public SlowCluster(int size, ulong seed, RaftMutations mutations = RaftMutations.None)
    {
        NodeId[] ids = [.. Enumerable.Range(1, size).Select(id => new NodeId((uint)id))];
        Nodes = Array.ConvertAll(ids, id => new RaftNode(
            new RaftOptions { Self = id, Voters = ids, Seed = (seed * 100) + id.Value, Mutations = mutations },
            RecoveredLog.Empty,
            Now));
        _disks = new (ulong, ulong, ulong, int)[size];
        Assert.True(Elects(withinMs: 5000));
        Pass(200);
    }

    public RaftNode[] Nodes { get; }

    public HashSet<RaftNode> CutOff { get; } = [];

    /// <summary>The duration of a sync, by the node's position.</summary>
    public Func<int, int> SyncMs { get; set; } = _ => 0;

    /// <summary>The delay of a message, each way.</summary>
    public int DelayMs { get; set; }

    public RaftNode? Leader => Array.Find(Nodes, node => node.Status.BarrierCommitted && !CutOff.Contains(node));

    private MonotonicTime Now => new(_nowMs * 1_000_000L);

    /// <summary>Whether a leader commits in time.</summary>
    public bool Elects(int withinMs)
    {
        for (int end = _nowMs + withinMs; _nowMs < end && Leader is null;)
        {
            Step();
        }

        return Leader is not null;
    }

    public void Pass(int ms)
    {
        for (int end = _nowMs + ms; _nowMs < end;)
        {
            Step();
        }
    }

    private void Step()
    {
        _nowMs += 2;
        while (_network.TryPeek(out RaftMessage message, out var order) && order.DueMs <= _nowMs)
        {
            _network.Dequeue();
            RaftNode to = Nodes[message.To.Value - 1];
            if (!CutOff.Contains(to) && !CutOff.Contains(Nodes[message.From.Value - 1]))
            {
                to.Receive(message, Now);
            }
        }

        for (int i = 0; i < Nodes.Length; i++)
        {
            Nodes[i].Tick(Now);
            CarryOut(i);
            if (Nodes[i].Status is { IsLeader: true } status && status.Term >= _promise.Term)
            {
                Assert.True(status.Term == _promise.Term || status.LeaderSince >= _promise.Until);
                _promise = (status.Term, MonotonicTime.Max(_promise.Until, status.ConfirmedUntil));
            }
        }
    }

    // As in the log thread, a write that comes during a sync waits for the next one.
    private void CarryOut(int at)
    {
        ref var disk = ref _disks[at];
        if (disk.Syncing > disk.Synced && _nowMs >= disk.DueMs)
        {
            Nodes[at].Persisted(disk.Synced = disk.Syncing, Now);
        }

        LogEffects effects = Nodes[at].Effects;
        disk.Written = effects.Writes is [.., var last] ? last.Ticket : disk.Written;
        if (disk.Syncing == disk.Synced)
        {
            (disk.Syncing, disk.DueMs) = (disk.Written, _nowMs + SyncMs(at));
        }

        effects.Messages.ForEach(message => _network.Enqueue(message, (_nowMs + DelayMs, ++_sent)));
        effects.Clear();
    }
}
