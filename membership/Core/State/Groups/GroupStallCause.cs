namespace Cluster.Membership;

/// <summary>The kinds of <see cref="GroupStall"/>.</summary>
public enum GroupStallCause
{
    /// <summary>A member has stopped reporting to its own daemon.</summary>
    Hung,

    /// <summary>Links between members are broken.</summary>
    Unreachable,

    /// <summary>A member is gone, but processes for which it held something have not let go.</summary>
    Holder,
}
