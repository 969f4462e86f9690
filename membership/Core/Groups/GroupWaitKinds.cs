namespace Cluster.Membership;

/// <summary>The kinds of <see cref="GroupWait"/>. The REST API and the metrics show them, so they never change.</summary>
public static class GroupWaitKinds
{
    /// <summary>The node has no quorum.</summary>
    public const string Quorum = "quorum";

    /// <summary>Wait-for-all has not seen every node.</summary>
    public const string AllNodes = "all-nodes";

    /// <summary>A departed member's node is not proven stopped.</summary>
    public const string Fencing = "fencing";

    /// <summary>A member has not acknowledged the newest generation.</summary>
    public const string Ack = "ack";

    /// <summary>A process on a live node may still act on a departed member's locks.</summary>
    public const string EndOfProcess = "end-of-process";

    /// <summary>An operator decides about a node that has not been seen.</summary>
    public const string Operator = "an-operator";

    /// <summary>Commits have stopped.</summary>
    public const string Commits = "commits";

    /// <summary>In two-node mode, the other node is neither back nor recorded as fenced.</summary>
    public const string TwoNode = "two-node";

    /// <summary>A member's daemon is restarting in place.</summary>
    public const string Restart = "restart";

    /// <summary>A member's node is suspect. The next generation waits for it, and so do the locks that involve it.</summary>
    public const string Suspect = "suspect";

    /// <summary>A member is hung or cut off.</summary>
    public const string Member = "member";

    /// <summary>A late member will be expelled, or its node fenced.</summary>
    public const string Deadline = "deadline";

    /// <summary>Fencing is postponed, because it would cost the quorum.</summary>
    public const string Voter = "another-voter";

    /// <summary>The kinds that are labels of the metric <c>cluster_group_waits</c>.</summary>
    public static IReadOnlyList<string> Measured { get; } = [Quorum, AllNodes, Fencing, Ack, EndOfProcess, Operator];
}
