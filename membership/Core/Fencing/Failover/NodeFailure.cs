namespace Cluster.Membership;

/// <summary>The failures that are forecast. Each lasts.</summary>
public enum NodeFailure
{
    /// <summary>The machine stands still, and keeps its power.</summary>
    Hang,

    /// <summary>It runs, and reaches no other node. Its links keep their carrier, and all fence devices stay in reach.</summary>
    Cut,

    /// <summary>It loses power, and so does each fence device that is not known to outlast it, such as its BMC.</summary>
    PowerLoss,
}
