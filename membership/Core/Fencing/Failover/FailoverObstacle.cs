namespace Cluster.Membership;

/// <summary>Why the others would not take over from a failed node.</summary>
/// <param name="Kind">One of the constants here.</param>
/// <param name="Reason">What would happen.</param>
/// <param name="Remedy">What works instead.</param>
public sealed record FailoverObstacle(string Kind, string Reason, string Remedy)
{
    /// <summary>The other nodes have no majority.</summary>
    public const string Votes = "votes";

    /// <summary>Only an operator fences the node.</summary>
    public const string Manual = "manual";

    /// <summary>No level lets the other of two nodes continue alone.</summary>
    public const string TwoNode = "two-node";

    /// <summary>No level gives the evidence that something on the node needs.</summary>
    public const string WeakEvidence = "weak-evidence";

    /// <summary>The node, or the other of two, is in maintenance.</summary>
    public const string Maintenance = "maintenance";

    /// <summary>The node has no level whose devices have passed their probes.</summary>
    public const string NoDevice = "no-device";

    /// <summary>Its devices lose power together with it.</summary>
    public const string SharedPower = "shared-power";

    /// <summary>A limit on automatic fencing holds its fence back.</summary>
    public const string Held = "held";

    /// <inheritdoc/>
    public override string ToString() => $"{Reason}; {Remedy}";
}
