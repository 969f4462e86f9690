namespace Cluster.Membership;

/// <summary>What operators have announced for a node. See docs/internals/membership.md#planned-work.</summary>
[Flags]
internal enum NodeIntent
{
    /// <summary>Nothing.</summary>
    Serve = 0,

    /// <summary>It keeps its work, may fall silent, and must not be powered off.</summary>
    Maintain = 1,

    /// <summary>It takes no work, and may leave.</summary>
    Drain = 2,

    /// <summary>It is both drained and in maintenance.</summary>
    SetAside = Maintain | Drain,

    /// <summary>It stops together with all other nodes, and is drained for that.</summary>
    Stop = 4,
}
