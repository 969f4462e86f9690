namespace Cluster.Locks.Mastering;

/// <summary>Deliberate faults, each of which a test must catch.</summary>
[Flags]
internal enum InquiryMutations
{
    None = 0,

    /// <summary>A glimpse returns the master's value block without asking the writers.</summary>
    SkipWriters = 1 << 0,

    /// <summary>
    /// A writer that has released its lock counts as answered, so the value block from before its release is used.
    /// </summary>
    KeepFirstReport = 1 << 1,

    /// <summary>The master does not count the tokens that it reserves (S6).</summary>
    ReserveUncounted = 1 << 2,
}
