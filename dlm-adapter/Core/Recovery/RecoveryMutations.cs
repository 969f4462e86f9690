namespace Cluster.Locks.Mastering;

/// <summary>Deliberate faults in sliced work and in recoveries, so that a test can show that its checker sees them.</summary>
[Flags]
internal enum RecoveryMutations
{
    None = 0,

    /// <summary>Finish each walk in the input that begins it.</summary>
    Unsliced = 1 << 0,
}
