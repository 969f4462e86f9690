namespace Cluster.Locks.Mastering;

/// <summary>Deliberate faults in the replay of locks, so that a test can show that its checker sees them.</summary>
internal enum ReplayMutation
{
    None,

    /// <summary>Claim a replayed lock without having its tree rebuilt, so that the tree gets a second master (S8).</summary>
    TreesStaySettled,

    /// <summary>Of two claims that conflict, keep the outdated one (S8).</summary>
    OutdatedClaimWins,

    /// <summary>Cancel a replayed conversion as if no master could have granted it (S8).</summary>
    ConversionNeverSent,

    /// <summary>Take a lock of a member whose locks an earlier generation has given away (S6).</summary>
    AnyFormerMember,
}
