namespace Cluster.Membership;

/// <summary>One thing that a group waits for.</summary>
/// <param name="Kind">One of <see cref="GroupWaitKinds"/>.</param>
/// <param name="Node">The name of the node that is awaited; null if the kind names no single node.</param>
/// <param name="Detail">What the text has beyond the kind and the node.</param>
public sealed record GroupWait(string Kind, string? Node = null, string Detail = "")
{
    /// <summary>What follows "waits for" in a message. For operators only: programs use the kind and the node.</summary>
    public string Text => Kind switch
    {
        // The clusterctl of 0.7.0 and earlier matches this word.
        GroupWaitKinds.Quorum => "quorum",
        GroupWaitKinds.Commits => "commits, which have stopped (see clusterctl status)",
        GroupWaitKinds.AllNodes => $"all nodes: {Detail} not seen since the cluster started; "
            + "start or fence the missing nodes, or assemble the cluster without them",
        GroupWaitKinds.Operator => $"an operator: {Node} has not been seen since the cluster started; fence it, or start it",
        GroupWaitKinds.Restart => $"the restart of clusterd on {Node}",
        GroupWaitKinds.Suspect => $"suspect node {Node} to return or to be declared down",
        GroupWaitKinds.Member => $"a member: {Detail}",
        GroupWaitKinds.EndOfProcess => $"end of {Detail} or fencing of {Node}",
        GroupWaitKinds.Fencing => $"fencing of {Node} ({Detail})",
        GroupWaitKinds.Ack => $"ack of {Node} ({Detail})",
        GroupWaitKinds.Voter =>
            $"another voter: fencing {Node} now would leave fewer than {Detail} votes up; bring another node back first",
        _ => Detail,
    };
}
