using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Hands the state to the engine when enough was applied since the last snapshot, so that the log can be shortened.</summary>
internal sealed class Compactor
{
    /// <summary>What an entry costs beside its payload.</summary>
    private const long EntryOverhead = 24;

    /// <summary>A node may wait for up to a quarter more than the policy says, in so many steps.</summary>
    private const long Steps = 4096;

    private readonly CompactionPolicy _policy;
    private readonly ClusterState _state;
    private readonly DutyLog _log;
    private readonly long _entryBound;
    private readonly long _lateness;
    private long _entries;
    private long _bytes;
    private long _stateBytes;
    private LogIndex _saving;
    private MonotonicTime _notBefore = MonotonicTime.DistantPast;

    /// <param name="policy">When.</param>
    /// <param name="seed">Different on each node: saving a large state holds a node up, and must not do that to all at the same entry.</param>
    /// <param name="state">The state.</param>
    /// <param name="log">The engine.</param>
    public Compactor(CompactionPolicy policy, ulong seed, ClusterState state, DutyLog log)
    {
        policy.Validate();
        _policy = policy;
        _state = state;
        _log = log;
        SplitMix64 random = new(seed);
        _entryBound = policy.Entries + (long)random.Below((ulong)(policy.Entries / 4) + 1);
        _lateness = (long)random.Below(Steps + 1);
    }

    /// <summary>An entry was applied.</summary>
    public void Applied(in LogEntry entry)
    {
        _entries++;
        _bytes += entry.Payload.Length + EntryOverhead;
    }

    /// <summary>The state was replaced by a snapshot.</summary>
    public void Restored(SnapshotMeta snapshot)
    {
        _entries = 0;
        _bytes = 0;
        _stateBytes = snapshot.Bytes;
    }

    /// <param name="now">The time.</param>
    /// <param name="effects">Takes the size of a state that is too large.</param>
    public void Tick(MonotonicTime now, NodeEffects effects)
    {
        bool due = _entries >= _entryBound || _bytes >= ByteBound();
        if (!due || now < _notBefore || _saving != LogIndex.Zero || _state.FeatureLevel < FeatureLevels.Snapshots)
        {
            return;
        }

        // The events are by far the most of a state that is too large: it is not even put together.
        long events = _state.Events.SavedBytes;
        byte[] saved = events > _policy.MostStateBytes ? [] : _state.Save();
        if (Math.Max(events, saved.Length) is var size && size > _policy.MostStateBytes)
        {
            effects.StateTooLarge = size;
            _notBefore = now + _policy.RetryPause;
            return;
        }

        if (!_log.Compact(_state.AppliedIndex, saved, now))
        {
            _notBefore = now + _policy.RetryPause;
            return;
        }

        _saving = _state.AppliedIndex;
        _stateBytes = saved.Length;
        _entries = 0;
        _bytes = 0;
    }

    /// <summary>A snapshot is a file, or could not be made one.</summary>
    public void Finished(SnapshotMeta snapshot, bool saved, MonotonicTime now)
    {
        if (snapshot.Index != _saving)
        {
            return;
        }

        _saving = LogIndex.Zero;
        if (!saved)
        {
            _notBefore = now + _policy.RetryPause;
            _entries = _entryBound;
        }
    }

    private long ByteBound()
    {
        long least = Math.Max(_policy.Bytes, 2 * _stateBytes);
        return least + (least / 4 * _lateness / Steps);
    }
}
