namespace Cluster.Membership;

/// <summary>What operators have announced for a node. See docs/internals/membership.md#planned-work.</summary>
internal enum NodeIntent
{
    /// <summary>Nothing.</summary>
    Serve,

    /// <summary>It keeps its work, may fall silent, and must not be powered off.</summary>
    Maintain,

    /// <summary>It takes no work, and may leave.</summary>
    Drain,

    /// <summary>It is both drained and in maintenance.</summary>
    SetAside,

    /// <summary>It stops together with all other nodes.</summary>
    ShutDown,
}
