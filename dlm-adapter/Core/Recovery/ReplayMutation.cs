namespace Cluster.Locks.Mastering;

/// <summary>Deliberate faults in the replay of locks, so that a test can show that its checker sees them.</summary>
[Flags]
internal enum ReplayMutation
{
    None = 0,

    /// <summary>Claim a replayed lock without having its tree rebuilt, so that the tree gets a second master (S8).</summary>
    TreesStaySettled = 1 << 0,

    /// <summary>Of two claims that conflict, keep the outdated one (S8).</summary>
    OutdatedClaimWins = 1 << 1,

    /// <summary>Cancel a replayed conversion as if no master could have granted it (S8).</summary>
    ConversionNeverSent = 1 << 2,

    /// <summary>Take a lock of a member whose locks an earlier generation has given away (S6).</summary>
    AnyFormerMember = 1 << 3,
}
