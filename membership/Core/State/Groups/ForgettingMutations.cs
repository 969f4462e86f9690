namespace Cluster.Membership;

/// <summary>Deliberate mistakes in forgetting groups, for the tests of the state. Never set in production.</summary>
[Flags]
internal enum ForgettingMutations
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Begin the generations of a forgotten group again (breaks S6).</summary>
    DropGenerationWithGroup = 1 << 0,

    /// <summary>Forget a group that has no members, although it waits for departed ones (breaks S3).</summary>
    ForgetAwaitingGroup = 1 << 1,
}
