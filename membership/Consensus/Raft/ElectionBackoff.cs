namespace Cluster.Consensus;

/// <summary>How much longer than the election timeout a vote may take, because each voter has to sync it first.</summary>
/// <remarks>
/// It only delays this node's next candidacy. What a voter promises stays the minimum election timeout, so no lease depends on it
/// (S2). Terms are counted, not timeouts: a node without a majority wins no pre-vote, so a partition builds up no delay.
/// </remarks>
internal sealed class ElectionBackoff(ulong seed)
{
    private const int MaxDoublings = 6;

    // In maximum election timeouts. A disk that has hung says little about the next sync.
    private const int MaxCountedSync = 8;

    private SplitMix64 _random = new(~seed);
    private MonotonicTime? _writtenAt;
    private TimeSpan _sync;
    private int _terms;

    /// <summary>This node has entered a term.</summary>
    public void TermBegan() => _terms = Math.Min(_terms + 1, MaxDoublings + 1);

    /// <summary>An entry was committed, so the last election has succeeded.</summary>
    public void Committed() => _terms = 0;

    /// <summary>A term or vote is being written.</summary>
    public void Written(MonotonicTime now) => _writtenAt ??= now;

    /// <summary>Term and vote are on disk.</summary>
    /// <returns>False if they were already.</returns>
    public bool Synced(MonotonicTime now)
    {
        if (_writtenAt is not { } writtenAt)
        {
            return false;
        }

        (_sync, _writtenAt) = (now - writtenAt, null);
        return true;
    }

    /// <summary>
    /// Two syncs like this node's own, as a voter may write term and vote apart. For slower voters and networks, the timeout
    /// doubles with each term that has failed. Half of that is random: on a slow network the ordinary spread splits the votes.
    /// </summary>
    public TimeSpan Extra(TimeSpan maxTimeout)
    {
        TimeSpan forSyncs = TimeSpan.FromTicks(2 * Math.Min(_sync.Ticks, MaxCountedSync * maxTimeout.Ticks));
        TimeSpan forFailures = ((1 << Math.Max(0, _terms - 1)) - 1) * maxTimeout;
        return forSyncs + _random.Between(forFailures / 2, forFailures);
    }
}
