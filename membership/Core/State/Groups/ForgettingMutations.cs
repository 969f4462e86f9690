namespace Cluster.Membership;

/// <summary>Deliberate mistakes in forgetting groups and their members, for tests. Never set in production.</summary>
[Flags]
public enum ForgettingMutations
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Begin the generations of a forgotten group again (breaks S6).</summary>
    DropGenerationWithGroup = 1 << 0,

    /// <summary>Forget a group that has no members, although it waits for departed ones (breaks S3).</summary>
    ForgetAwaitingGroup = 1 << 1,

    /// <summary>Forget a departure that no generation has recovered.</summary>
    DropUnrecovered = 1 << 2,
}
