namespace Cluster.Membership;

/// <summary>The labels of a node that the programs act on.</summary>
public static class NodeLabels
{
    /// <summary>The node's Kubernetes Node is unschedulable, so the worker may be retired next. Any value counts.</summary>
    public const string Cordoned = "kubernetes-cordoned";

    /// <summary>The daemon's pod is being replaced on a worker that runs on. Its value is the incarnation that stops.</summary>
    public const string Replacing = "kubernetes-replacing";

    /// <summary>Nodes with the same value can fail together, as a rack does. The votes are spread over the values.</summary>
    public const string FailureDomain = "failure-domain";

    /// <summary>
    /// While any node has it, the feature level does not rise. Its value names who set it. It is a label because the release
    /// that an operator may go back to must replicate it, and keep it in its snapshots.
    /// </summary>
    public const string UpgradeHold = "upgrade-hold";

    /// <summary>
    /// Followed by the name of a replicated disk of which the node has the only current copy. A new list of labels keeps such a
    /// label unless it gives it an empty value, and a node that has one can't be removed.
    /// </summary>
    public const string SoleCopyPrefix = "sole-copy/";

    /// <summary>Whether a key has <see cref="SoleCopyPrefix"/>.</summary>
    public static bool IsSoleCopy(string key) => key.StartsWith(SoleCopyPrefix, StringComparison.Ordinal);
}
