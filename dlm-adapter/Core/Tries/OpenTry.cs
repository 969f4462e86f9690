using Cluster.Consensus;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>A request or conversion with <see cref="LockFlags.NoQueue"/>, from its first refusal to its report.</summary>
internal sealed class OpenTry(ulong number, TryTerms terms, MonotonicTime since)
{
    public ulong Number => number;

    public TryTerms Terms => terms;

    public MonotonicTime Since { get; } = since;

    /// <summary>The refusal that is being checked; null while the master has the try.</summary>
    public LockCompletion? Refusal { get; set; }

    public MonotonicTime RetryAt { get; set; }

    /// <summary>When the newest attempt was made.</summary>
    public MonotonicTime AttemptedAt { get; set; } = since;

    /// <summary>The next refusal is reported.</summary>
    public bool IsLast { get; set; }

    /// <summary>A refusal has named all that was in the way, so any other obstacle has come since the try began.</summary>
    public bool KnowsAll { get; set; }

    /// <summary>The obstacles so far. One that refuses an attempt from this time on ends the try.</summary>
    public Dictionary<LockId, MonotonicTime> Deadlines { get; } = [];

    public HashSet<LockId> Unanswered { get; } = [];

    /// <summary>The obstacles that were reported as <see cref="LockUse.Unused"/>.</summary>
    public HashSet<LockId> Unused { get; } = [];
}
