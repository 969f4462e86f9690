namespace Cluster.Recovery;

/// <summary>What is in the data folder of a node that survived.</summary>
public sealed record SurvivorReport
{
    /// <summary>The folder.</summary>
    public required string Directory { get; init; }

    /// <summary>The cluster's id.</summary>
    public required string Cluster { get; init; }

    /// <summary>The node's number.</summary>
    public required uint Node { get; init; }

    /// <summary>Its name; empty when the cluster's list does not have it.</summary>
    public required string Name { get; init; }

    /// <summary>The process that has the folder open; null when none was seen.</summary>
    public required int? InUseBy { get; init; }

    /// <summary>Which founding of the cluster it is of; 0 for the first.</summary>
    public required ulong Founding { get; init; }

    /// <summary>The last entry of the log.</summary>
    public required ulong LastIndex { get; init; }

    /// <summary>That entry's term. Of two survivors the one with the greater term knows more; with equal terms, the one with the greater index.</summary>
    public required ulong LastTerm { get; init; }

    /// <summary>The newest term that the node has heard of.</summary>
    public required ulong Term { get; init; }

    /// <summary>Everything up to here was certainly decided by the cluster. What comes after may have been, or not.</summary>
    public required ulong CommittedThrough { get; init; }

    /// <summary>When the newest event happened that it knows.</summary>
    public required DateTimeOffset? NewestEventAt { get; init; }

    /// <summary>Who votes, by name.</summary>
    public required IReadOnlyList<string> Voters { get; init; }

    /// <summary>All other nodes of the list, by name.</summary>
    public required IReadOnlyList<string> Others { get; init; }

    /// <summary>Whether a cluster that was wholly down waits for all nodes before it grants anything (wait-for-all).</summary>
    public required bool WaitsForAll { get; init; }

    /// <summary>Whether the other voters stay off after a recovery has fenced them, which needs feature level 12.</summary>
    public bool LeavesVotersOff { get; init; }

    /// <summary>Whether the node is the only voter already: its daemon needs nobody.</summary>
    public bool IsOnlyVoter => Voters.Count == 1 && Voters[0] == Name;

    /// <summary>Whether another survivor of the same founding knows more than this one.</summary>
    public bool KnowsLessThan(SurvivorReport other) => (other.Founding, other.LastTerm, other.LastIndex).CompareTo((Founding, LastTerm, LastIndex)) > 0;
}
