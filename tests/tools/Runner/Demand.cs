namespace Cluster.Tests.Runner;

/// <summary>What a job needs of the machine. Tests declare it with the trait <c>Machine</c>; the greatest counts.</summary>
internal enum Demand
{
    /// <summary>A fair share, because it waits for real clocks.</summary>
    Shared,

    /// <summary>No other job at normal priority, because its clusters fence a node that is late.</summary>
    Exclusive,

    /// <summary>Only CPU time, whenever there is some.</summary>
    CpuBound,
}
