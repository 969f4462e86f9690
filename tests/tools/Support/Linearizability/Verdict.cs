namespace Cluster.Linearizability;

/// <summary>What the checker found.</summary>
public enum Verdict
{
    /// <summary>The operations can be put in an order that the specification allows and that agrees with their times.</summary>
    Linearizable,

    /// <summary>There is no such order: proven, all were tried.</summary>
    NotLinearizable,

    /// <summary>The bound was reached before either was proven. Says nothing about the history.</summary>
    Unknown,
}
