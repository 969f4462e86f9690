using Cluster.Client;
using Cluster.DotNext;

namespace Cluster.Consensus.Tests.Engines;

/// <summary>
/// One node of a <see cref="LiveCluster"/>: an engine, a disk in memory, and a state that lists the commands applied.
/// </summary>
internal sealed class LiveNode(ConsensusEngine kind, RaftOptions options, Action wake)
{
    private readonly List<LogWrite> _unsynced = [];
    private readonly List<LogEntry> _entries = [];
    private readonly List<Snapshot> _files = [];
    private HardState _hardState;
    private Snapshot? _snapshot;
    private IReplicatedLog? _log;
    private (int Writes, MonotonicTime EndsAt) _sync;

    public NodeId Id => options.Self;

    public IReplicatedLog Log => _log ?? throw new InvalidOperationException($"{Id} is not running");

    public bool IsRunning => _log is not null;

    /// <summary>No message reaches or leaves it.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Its writes wait.</summary>
    public bool IsDiskStalled { get; set; }

    public TimeSpan SyncDuration { get; set; }

    /// <summary>One byte a command.</summary>
    public List<byte> State { get; private set; } = [];

    public LogIndex Applied { get; private set; }

    public int Restores { get; private set; }

    public List<ReadResult> Reads { get; } = [];

    public void Start()
    {
        (State, Applied, Restores, IsDiskStalled) = ([], LogIndex.Zero, 0, false);
        RecoveredLog recovered = new(_hardState, _snapshot, [.. _entries]);
        _log = kind == ConsensusEngine.BuiltIn
            ? new RaftNode(options, recovered, BootTime.Now)
            : new DotNextLog(options, recovered, () => BootTime.Now, wake);
    }

    /// <summary>A power cut: what was not synced is lost.</summary>
    public ValueTask Crash(bool losesDisk = false)
    {
        _unsynced.Clear();
        _sync = default;
        if (losesDisk)
        {
            (_hardState, _snapshot) = (default, null);
            _entries.Clear();
        }

        (IReplicatedLog? log, _log) = (_log, null);
        return (log as IAsyncDisposable)?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    /// <summary>Ticks the engine and carries its effects out.</summary>
    public void Step(Queue<RaftMessage> network, Action<LogEntry> committed)
    {
        Log.Tick(BootTime.Now);
        Log.Flush(BootTime.Now);
        LogEffects effects = Log.Effects;
        effects.Messages.ForEach(network.Enqueue);
        _unsynced.AddRange(effects.Writes);
        Reads.AddRange(effects.Reads);
        if (effects.Restored is { } restored)
        {
            (State, Applied) = ([.. restored.State.Span], restored.Meta.Index);
            Restores++;
        }

        foreach (LogEntry entry in effects.Committed)
        {
            Assert.Equal(Applied.Next, entry.Index);
            committed(entry);
            Applied = entry.Index;
            State.AddRange(entry.Kind == EntryKind.Command ? entry.Payload.Span : []);
        }

        Snapshot[] saves = [.. effects.SnapshotSaves];
        effects.Clear();
        foreach (Snapshot snapshot in saves)
        {
            _files.Add(snapshot);
            Log.SnapshotSaved(snapshot.Meta, BootTime.Now);
        }

        _sync = _sync.Writes > 0 ? _sync : (_unsynced.Count, BootTime.Now + SyncDuration);
        if (!IsDiskStalled && _sync.Writes > 0 && BootTime.Now >= _sync.EndsAt)
        {
            ulong ticket = _unsynced[_sync.Writes - 1].Ticket;
            _unsynced[.._sync.Writes].ForEach(Write);
            _unsynced.RemoveRange(0, _sync.Writes);
            _sync = default;
            Log.Persisted(ticket, BootTime.Now);
        }
    }

    private void Write(LogWrite write)
    {
        switch (write.Kind)
        {
            case LogWriteKind.SaveHardState:
                _hardState = write.HardState;
                break;
            case LogWriteKind.Truncate:
                _entries.RemoveAll(entry => entry.Index >= write.From);
                break;
            case LogWriteKind.Append:
                _entries.AddRange(write.Entries);
                break;
            case LogWriteKind.UseSnapshot:
                _snapshot = _files.Last(file => file.Meta == write.Snapshot);
                _entries.RemoveAll(entry => write.ReplacesLog || entry.Index < write.From);
                break;
        }
    }
}
