namespace Cluster.DotNext;

/// <summary>
/// The Raft of DotNext.Net.Cluster as an engine. DotNext runs on the thread pool and its own timers; the owner drives this class
/// as it drives the built-in engine, and carries out the same writes and messages.
/// </summary>
/// <remarks>
/// What DotNext's threads have done shows only in <see cref="Tick"/>, <see cref="Receive"/> and <see cref="Persisted"/>: the
/// status together with the entries that are committed by it. The times that the owner passes are not used, because those threads
/// need the clock too.
/// </remarks>
public sealed class DotNextLog : IReplicatedLog, IAsyncDisposable
{
    private readonly Gate _gate;
    private readonly Replica _replica;
    private readonly Driver _driver;
    private readonly Action _wake;
    private volatile Exception? _failure;
    private volatile bool _hasNews = true;
    private volatile int _inputThread;
    private MonotonicTime _noticeAt = MonotonicTime.DistantFuture;
    private bool _hasStarted;

    // The tenure that the status shows. Its peers change on the owner's thread only.
    private Tenure? _shown;
    private MonotonicTime _shownAt;

    /// <summary>Makes the engine over what the disk holds. DotNext starts with the first tick.</summary>
    /// <param name="options">The settings; validated here.</param>
    /// <param name="recovered">What storage found.</param>
    /// <param name="clock">The owner's clock; called from any thread.</param>
    /// <param name="wake">Called from any thread when <see cref="TickDue"/> has come. It may run the tick itself.</param>
    /// <exception cref="RaftConfigurationException">The settings contradict each other.</exception>
    public DotNextLog(RaftOptions options, RecoveredLog recovered, Func<MonotonicTime> clock, Action wake)
        : this(options, recovered, clock, wake, DotNextMutations.None)
    {
    }

    internal DotNextLog(
        RaftOptions options, RecoveredLog recovered, Func<MonotonicTime> clock, Action wake, DotNextMutations mutations)
    {
        options.Validate();
        _wake = wake;
        _gate = new Gate(clock, Run);
        using Gate.Scope scope = _gate.Enter();
        _replica = new Replica(options, recovered, _gate, mutations);
        _driver = new Driver(_replica, Fail);
        _replica.Outbox.Restored = recovered.Snapshot;
        Configuration = _replica.Log.Configuration;
        ShowNews();
    }

    /// <inheritdoc/>
    public EngineTraits Traits => EngineTraits.Of(ConsensusEngine.DotNext);

    /// <inheritdoc/>
    public LogEffects Effects { get; } = new();

    /// <inheritdoc/>
    public ReplicatedLogStatus Status { get; private set; }

    /// <inheritdoc/>
    public ClusterConfiguration Configuration { get; private set; }

    /// <inheritdoc/>
    public LogIndex ConfigurationIndex { get; private set; }

    /// <inheritdoc/>
    public FoundingWait? FoundingWait { get; private set; }

    /// <inheritdoc/>
    public IReadOnlyList<NodeId> RolledBack { get; private set; } = [];

    /// <inheritdoc/>
    public bool IsAtRest { get; private set; }

    /// <inheritdoc/>
    public MonotonicTime TickDue => _hasNews ? MonotonicTime.DistantPast : _noticeAt;

    // What the owner asks of a leader is meant for the term that it was shown.
    private Tenure? Leading => _shown == _replica.Tenure ? _shown : null;

    /// <inheritdoc/>
    public MonotonicTime HeardAt(NodeId node) =>
        _shown is not null && node == _replica.Self ? _shownAt : _shown?.Find(node)?.HeardAt ?? MonotonicTime.DistantPast;

    /// <inheritdoc/>
    public bool HasLostLog(NodeId node) => _shown?.Find(node)?.Disk.IsLost ?? false;

    /// <inheritdoc/>
    public bool IsCaughtUp(NodeId learner)
    {
        using Input input = Begin(showsNews: false);
        return Leading is { } tenure && VoterChange.IsCaughtUp(_replica, tenure, learner);
    }

    /// <inheritdoc/>
    public void Tick(MonotonicTime now)
    {
        using Input input = Begin(showsNews: true);
        _gate.Ask(_hasStarted ? Errands.None : Errands.Drive);
        _hasStarted = true;
        _replica.Bootstrap.Tick();
        _replica.Elections.Tick();
        _replica.Tenure?.Tick();
        _replica.Reads.Tick();
        _replica.Rollback.Tick();
    }

    /// <inheritdoc/>
    public void Receive(in RaftMessage message, MonotonicTime now)
    {
        using Input input = Begin(showsNews: true);
        MessageRouter.Route(_replica, message);
    }

    /// <inheritdoc/>
    public void Persisted(ulong ticket, MonotonicTime now)
    {
        using Input input = Begin(showsNews: true);
        _replica.Log.Persisted(ticket);
        _replica.Follower.Persisted();
        _replica.Tenure?.Advance();
    }

    /// <inheritdoc/>
    public void Flush(MonotonicTime now)
    {
        using Input input = Begin(showsNews: false);
        _replica.Tenure?.Advance();
        _replica.Reads.Advance();
    }

    /// <inheritdoc/>
    public bool TryPropose(ReadOnlyMemory<byte> payload, MonotonicTime now, out LogIndex index)
    {
        using Gate.Scope scope = _gate.Enter();
        index = LogIndex.Zero;
        if (Leading is not { } tenure || !tenure.TryPropose(payload, out index))
        {
            return false;
        }

        (Status, IsAtRest) = (Status with { LastIndex = index }, false);
        return true;
    }

    /// <inheritdoc/>
    public bool TryRead(ulong context, MonotonicTime now)
    {
        using Input input = Begin(showsNews: false);
        return _replica.Reads.TryRead(context);
    }

    /// <inheritdoc/>
    public bool Compact(LogIndex through, ReadOnlyMemory<byte> state, MonotonicTime now)
    {
        uint checksum = Crc32C.Of(state.Span);
        using Input input = Begin(showsNews: false);
        return _replica.Snapshots.Compact(through, state, checksum);
    }

    /// <inheritdoc/>
    public void SnapshotSaved(SnapshotMeta meta, MonotonicTime now) => SnapshotFinished(meta, isSaved: true);

    /// <inheritdoc/>
    public void SnapshotNotSaved(SnapshotMeta meta, MonotonicTime now) => SnapshotFinished(meta, isSaved: false);

    /// <inheritdoc/>
    public bool TryChangeConfiguration(ConfigurationChange change, MonotonicTime now, out LogIndex index, out string refusal)
    {
        using Input input = Begin(showsNews: false);
        index = LogIndex.Zero;
        string? problem = Leading is { } tenure
            ? VoterChange.Begin(_replica, tenure, change, out index)
            : "this node is not the leader: ask the leader";
        refusal = problem is null ? "" : $"the change ({change.Describe()}) was refused: {problem}";
        if (problem is null)
        {
            (Configuration, ConfigurationIndex, Status) = (_replica.Log.Configuration, index, Status with { LastIndex = index });
        }

        return problem is null;
    }

    /// <inheritdoc/>
    /// <remarks>Another heartbeat interval or election timeout restarts DotNext's node, so a leader steps down.</remarks>
    public void Retime(RaftTiming timing, MonotonicTime now)
    {
        using Input input = Begin(showsNews: false);
        RaftOptions next = _replica.Options with
        {
            HeartbeatInterval = timing.HeartbeatInterval,
            ElectionTimeoutMin = timing.ElectionTimeoutMin,
            ElectionTimeoutMax = timing.ElectionTimeoutMax,
            ClockRateBound = timing.ClockRateBound,
            NewcomerPatience = TimeSpan.Zero,
        };
        next.Validate();
        _replica.Options = next;
        _gate.Ask(Errands.Drive);
    }

    /// <inheritdoc/>
    public void Abdicate(MonotonicTime now)
    {
        using Input input = Begin(showsNews: false);
        if (_replica.Tenure is not null)
        {
            _replica.Elections.StandBack();
            _replica.StepDown();
        }

        if (_shown is not null)
        {
            _shown = null;
            MonotonicTime never = MonotonicTime.DistantPast;
            Status = Status with { Role = LogRole.Follower, Leader = NodeId.None, BarrierCommitted = false };
            Status = Status with { LeaderSince = never, ConfirmedAt = never, ConfirmedUntil = never };
        }
    }

    /// <summary>Stops DotNext. The owner makes no further call.</summary>
    public ValueTask DisposeAsync() => _hasStarted ? _driver.DisposeAsync() : ValueTask.CompletedTask;

    private void SnapshotFinished(SnapshotMeta meta, bool isSaved)
    {
        using Input input = Begin(showsNews: false);
        _replica.Snapshots.Finished(meta, isSaved);
        _replica.Follower.Snapshots.Finished(meta, isSaved);
        _gate.Ask(Errands.News);
    }

    private Input Begin(bool showsNews)
    {
        if (_failure is { } failure)
        {
            throw new InvalidOperationException($"the DotNext engine failed: {failure.Message}", failure);
        }

        _inputThread = Environment.CurrentManagedThreadId;
        return new Input(this, _gate.Enter(), showsNews);
    }

    // After DotNext has had its turn on this thread, so that its answers go out with this input.
    private void End(bool showsNews)
    {
        using (_gate.Enter())
        {
            if (showsNews)
            {
                ShowNews();
            }

            LogEffects outbox = _replica.Outbox;
            Move(outbox.Writes, Effects.Writes);
            Move(outbox.Messages, Effects.Messages);
            Move(outbox.SnapshotSaves, Effects.SnapshotSaves);
        }

        _inputThread = 0;
    }

    private void ShowNews()
    {
        _hasNews = _failure is not null;
        (LocalLog log, LogEffects outbox) = (_replica.Log, _replica.Outbox);
        if (outbox.Restored is not null)
        {
            Effects.Committed.Clear();
            (Effects.Restored, outbox.Restored) = (outbox.Restored, null);
        }

        Move(outbox.Committed, Effects.Committed);
        Move(outbox.Reads, Effects.Reads);
        (_shown, _shownAt) = (_replica.Tenure, _gate.Now);
        (Configuration, ConfigurationIndex, FoundingWait) =
            (log.Configuration, log.Configurations.NewestIndex, _replica.Bootstrap.Wait);
        Status = _replica.PublishStatus();
        RolledBack = _replica.Rollback.RolledBack;
        _noticeAt = _shown?.NoticeAt ?? MonotonicTime.DistantFuture;
        IsAtRest = _replica.Reads.IsIdle && (_shown?.IsIdle ?? (log.Commit == log.Entries.LastIndex && !Status.Leader.IsNone));
    }

    private static void Move<T>(List<T> from, List<T> to)
    {
        to.AddRange(from);
        from.Clear();
    }

    private void Run(Errands errands)
    {
        if (!_hasStarted)
        {
            return;
        }

        _driver.Run(errands);
        bool isOwner = _inputThread == Environment.CurrentManagedThreadId;
        if (errands.HasFlag(Errands.News) || (errands.HasFlag(Errands.Output) && !isOwner))
        {
            _hasNews = true;
            if (!isOwner)
            {
                _wake();
            }
        }
    }

    private void Fail(Exception reason)
    {
        _failure ??= reason;
        _hasNews = true;
        _wake();
    }

    /// <summary>One call of the owner: inside the gate until it is disposed.</summary>
    private readonly ref struct Input(DotNextLog log, Gate.Scope scope, bool showsNews)
    {
        private readonly Gate.Scope _scope = scope;

        public void Dispose()
        {
            _scope.Dispose();
            log.End(showsNews);
        }
    }
}
