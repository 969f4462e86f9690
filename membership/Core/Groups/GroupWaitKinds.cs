namespace Cluster.Membership;

/// <summary>
/// The first words of those texts of <see cref="ClusterNode.WaitsFor"/> that programs match. They are the labels of the metric
/// <c>cluster_group_waits</c>, so they never change. Other texts have no kind.
/// </summary>
public static class GroupWaitKinds
{
    /// <summary>The node has no quorum.</summary>
    public const string Quorum = "quorum";

    /// <summary>Wait-for-all has not seen every node.</summary>
    public const string AllNodes = "all nodes";

    /// <summary>A departed member's node is not proven stopped.</summary>
    public const string Fencing = "fencing";

    /// <summary>A member has not acknowledged the newest generation.</summary>
    public const string Ack = "ack";

    /// <summary>A process on a live node may still act on a departed member's locks.</summary>
    public const string EndOfProcess = "end of process";

    /// <summary>An operator decides about a node that has not been seen.</summary>
    public const string Operator = "an operator";

    /// <summary>Every kind.</summary>
    public static IReadOnlyList<string> All { get; } = [Quorum, AllNodes, Fencing, Ack, EndOfProcess, Operator];

    /// <summary>Whether a wait is of that kind.</summary>
    public static bool Is(string wait, string kind) => wait.StartsWith(kind, StringComparison.Ordinal);
}
