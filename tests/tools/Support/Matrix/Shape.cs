namespace Cluster.Tests.Support.Matrix;

/// <summary>The machines of a cluster.</summary>
public enum Shape
{
    /// <summary>Two nodes in two-node mode.</summary>
    Two,

    /// <summary>Two nodes, and a third that only votes.</summary>
    TwoAndArbiter,

    /// <summary>Three voters.</summary>
    Three,

    /// <summary>Five voters.</summary>
    Five,
}
