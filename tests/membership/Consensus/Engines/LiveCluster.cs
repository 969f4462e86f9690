using System.Runtime.ExceptionServices;
using Cluster.Client;

namespace Cluster.Consensus.Tests.Engines;

/// <summary>
/// Engines in this process, on the real clock, which DotNext needs. All the time it checks that no index is committed with two
/// entries and that nobody is elected within a lease. Its helpers try again after a change of the leader, so a busy machine
/// decides nothing.
/// </summary>
internal sealed class LiveCluster : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _work = new(0);
    private readonly Queue<RaftMessage> _network = new();
    private readonly Queue<(RaftMessage Message, MonotonicTime At)> _arriving = new();
    private readonly Dictionary<LogIndex, Term> _committed = [];
    private readonly Dictionary<Term, (MonotonicTime Since, MonotonicTime Until)> _leases = [];
    private readonly Task _running;
    private volatile bool _stops;
    private ExceptionDispatchInfo? _failure;
    private byte _lastCommand;

    /// <summary>Starts <paramref name="voters"/> initial members, and <paramref name="others"/> that wait to be added.</summary>
    public LiveCluster(ConsensusEngine engine, int voters, int others = 0)
    {
        NodeId[] ids = [.. Enumerable.Range(1, voters + others).Select(id => new NodeId((uint)id))];
        Nodes = [.. ids.Select(id => new LiveNode(engine, OptionsOf(id, ids[..voters]), () => _work.Release()))];
        Array.ForEach(Nodes, node => node.Start());
        _running = Task.Factory.StartNew(Run, TaskCreationOptions.LongRunning);
    }

    public LiveNode[] Nodes { get; }

    /// <summary>How long a message takes, each way.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The connected node that leads the greatest term, and has committed in it. Inside <see cref="Look"/>.</summary>
    public LiveNode? Leader => Nodes
        .Where(node => node is { IsRunning: true, IsCutOff: false, Log.Status.BarrierCommitted: true })
        .MaxBy(node => node.Log.Status.Term);

    public T Look<T>(Func<T> look)
    {
        lock (_gate)
        {
            _failure?.Throw();
            return look();
        }
    }

    public void Do(Action action) => Look(() =>
    {
        action();
        return true;
    });

    public Task UntilAsync(string what, Func<bool> holds) => Eventually.Holds(() => Look(holds), what, () => Look(Describe));

    public Task<LiveNode> LeaderAsync() => Eventually.Gives(() => Task.FromResult(Look(() => Leader)), "a leader");

    /// <summary>Has a new command committed, perhaps more than once.</summary>
    public async Task<byte> CommitAsync()
    {
        byte command = ++_lastCommand;
        Term proposedIn = Term.Zero;
        await UntilAsync($"command {command} to be committed", () =>
        {
            if (Leader?.Log is { } log && log.Status.Term != proposedIn && log.TryPropose(new[] { command }, BootTime.Now, out _))
            {
                proposedIn = log.Status.Term;
            }

            return Leader?.State.Contains(command) ?? false;
        });
        return command;
    }

    /// <summary>Asks every leader for the step until a committed configuration fits.</summary>
    public Task ChangeAsync(ConfigurationStep step, Func<ClusterConfiguration, bool> isDone) => UntilAsync($"{step}", () =>
    {
        if (Leader?.Log is not { Configuration.IsJoint: false } log || log.ConfigurationIndex > log.Status.CommitIndex)
        {
            return false;
        }

        if (isDone(log.Configuration))
        {
            return true;
        }

        log.TryChangeConfiguration(new(step), BootTime.Now, out _, out _);
        return false;
    });

    public Task AllHaveAsync(byte command, params LiveNode[] nodes) => UntilAsync(
        $"equal states with command {command}",
        () => nodes.All(node => node.State.Contains(command) && node.State.SequenceEqual(nodes[0].State)));

    public Task CrashAsync(LiveNode node, bool losesDisk = false) => Look(() => node.Crash(losesDisk).AsTask());

    public async ValueTask DisposeAsync()
    {
        _stops = true;
        await _running;
        await Eventually.Ends(Task.WhenAll(Nodes.Select(node => node.Crash().AsTask())), "the engines to stop");
        _failure?.Throw();
    }

    private static RaftOptions OptionsOf(NodeId self, NodeId[] voters) => new()
    {
        Self = self,
        Voters = voters,
        AsksFounders = true,
        HeartbeatInterval = TimeSpan.FromMilliseconds(25),
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(150),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(300),
        TrailingEntries = 0,
        SnapshotChunkBytes = 2,
        Seed = (ulong)Random.Shared.NextInt64(),
    };

    private string Describe() =>
        string.Join('\n', Nodes.Where(node => node.IsRunning).Select(node => $"{node.Log.Status} {node.Log.Configuration}"));

    private void Run()
    {
        while (!_stops && _failure is null)
        {
            bool isIdle = true;
            lock (_gate)
            {
                try
                {
                    isIdle = Step();
                }
                catch (Exception e)
                {
                    _failure = ExceptionDispatchInfo.Capture(e);
                }
            }

            _work.Wait(isIdle ? 5 : 0);
        }
    }

    private bool Step()
    {
        while (_network.TryDequeue(out RaftMessage sent))
        {
            _arriving.Enqueue((sent, BootTime.Now + Delay));
        }

        while (_arriving.TryPeek(out var next) && next.At <= BootTime.Now)
        {
            RaftMessage message = _arriving.Dequeue().Message;
            (LiveNode from, LiveNode to) = (Nodes[message.From.Value - 1], Nodes[message.To.Value - 1]);
            if (!from.IsCutOff && to is { IsRunning: true, IsCutOff: false })
            {
                to.Log.Receive(message, BootTime.Now);
            }
        }

        foreach (LiveNode node in Nodes.Where(node => node.IsRunning))
        {
            node.Step(_network, CheckCommitted);
            CheckLease(node.Log.Status);
        }

        return _network.Count == 0;
    }

    private void CheckCommitted(LogEntry entry)
    {
        _committed.TryAdd(entry.Index, entry.Term);
        Assert.Equal(_committed[entry.Index], entry.Term);
    }

    private void CheckLease(ReplicatedLogStatus status)
    {
        if (!status.IsLeader)
        {
            return;
        }

        (MonotonicTime since, MonotonicTime until) =
            _leases.GetValueOrDefault(status.Term, (status.LeaderSince, status.ConfirmedUntil));
        Assert.Equal(since, status.LeaderSince);
        _leases[status.Term] = (since, until = MonotonicTime.Max(until, status.ConfirmedUntil));
        Assert.DoesNotContain(_leases, other => other.Key < status.Term && other.Value.Until > since);
        Assert.DoesNotContain(_leases, other => other.Key > status.Term && other.Value.Since < until);
    }
}
