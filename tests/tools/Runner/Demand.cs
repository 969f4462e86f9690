namespace Cluster.Tests.Runner;

/// <summary>What a job needs of the machine. Tests declare it with the trait <c>Machine</c>; the greatest counts.</summary>
internal enum Demand
{
    /// <summary>A fair share, because it waits for real clocks.</summary>
    Shared,

    /// <summary>No other job, because it is about timing.</summary>
    Exclusive,

    /// <summary>Only CPU time, whenever there is some.</summary>
    CpuBound,
}
