using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Server.Cluster;

/// <summary>Why the answering node has no quorum or no lease, and what is wrong with the log or the voters.</summary>
internal static class QuorumAdvice
{
    private const string Subject = "quorum";

    public static IEnumerable<AttentionDocument> Of(ClusterDocument view, LocalFacts facts)
    {
        QuorumDocument quorum = view.Quorum;

        // A stall comes first: whatever else waits, waits for commits.
        List<AttentionDocument> all = [.. quorum.Stall is { } stall ? StallAdvice.Of(stall, quorum.Leader ?? "(unknown)") : []];
        all.RemoveAll(item => item.Cause == AttentionCauses.LogStalled
            && ClusterIndex.Of(view).Node(item.Subject) is { Suspect: not null });
        if (Standing(view.AnsweredBy, view, facts) is { } standing)
        {
            all.Add(standing);
        }

        all.AddRange(view.Nodes.Where(node => node.Suspect is { Allowance: SuspicionDocument.TwoNode })
            .Select(peer => SilentPeer(
                peer, view.Nodes.Any(node => node.Name == view.AnsweredBy && node.Maintenance), facts.Quorum)));
        if (quorum.VotersHeldUp is { } reason)
        {
            all.Add(Advice.Serious(
                AttentionCauses.VoterChangeBlocked,
                Subject,
                "a change of voters is blocked",
                reason,
                "wait: it is retried; if it persists, check that the nodes reach each other"));
        }

        all.AddRange(quorum.VotersWithoutLog.Select(name => Advice.Warning(
            AttentionCauses.VoterLostLog,
            name,
            $"{name} came back with an empty or rolled-back data folder",
            "its vote does not count until it has caught up",
            "wait: it catches up from the leader and votes again; if it persists, check the other voters: clusterctl quorum")));
        all.AddRange(view.Nodes.IntersectBy(quorum.LeftToOperator, node => node.Name).Select(node => Advice.Warning(
            AttentionCauses.NotHeard,
            node.Name,
            $"{node.Name} has not been heard since the cluster started",
            "quorum.startupFencing leaves it to an operator",
            $"start clusterd on {node.Name}, or fence it: {NodeAdvice.Fence(node)}")));
        return all;
    }

    private static AttentionDocument? Standing(string self, ClusterDocument view, LocalFacts facts) => view.Quorum switch
    {
        { WaitsToTakePart: { } waits } => Advice.Serious(
            AttentionCauses.Bootstrap,
            Subject,
            $"{self} does not take part in the cluster yet",
            waits,
            "start clusterd on all initial members and check that they reach each other; mark one that does not exist yet "
                + "'absent: true' in every configuration. If the cluster exists and this node lost its data folder, the leader "
                + "adds it again; without a leader, start more nodes, and never empty another data folder. If the majority "
                + "is lost for good, the status of a node that has kept its data shows how to recover"),
        { Missing.Count: > 0 } => WaitForAll(view.Quorum.Missing),
        { Lease.Held: false, Leader: { } leader } when facts.Condition.JoinRefusal is { } refusal => Advice.Serious(
            AttentionCauses.JoinRefused,
            Subject,
            $"the cluster refuses to let {self} join",
            refusal,
            $"fix that cause; to see what the cluster waits for, run on {leader}: clusterctl status"),
        { Quorate: false } => NoQuorumAdvice.Of(view, facts),
        { Lease.Held: false } => Advice.Serious(
            AttentionCauses.NotJoined,
            Subject,
            $"{self} has not joined yet",
            "it has no lease, and grants nothing",
            $"wait a moment; if it persists, run on {view.Quorum.Leader ?? "the leader"}: clusterctl status").InProgress(),
        _ => null,
    };

    /// <summary>Known without quorum, unlike other suspicions. No fence request can be committed then.</summary>
    private static AttentionDocument SilentPeer(NodeDocument peer, bool isSelfMaintained, QuorumFacts? known) => Advice.Warning(
        AttentionCauses.NodeSuspect,
        peer.Name,
        $"{peer.Name} is suspect",
        peer.Suspect?.WaitMs is { } wait
            ? $"in two-node mode, fencing begins after {SilenceText.Seconds(wait)} of silence"
            : isSelfMaintained ? "this node is in maintenance, so it does not fence a peer that may be running"
            : peer.Maintenance && known is { Wait.Length: > 0 } ? $"this node waits for {known.Wait}"
            : $"{(peer.Maintenance ? "it is in maintenance" : "this node may not fence it")}, so the wait has no limit",
        peer is { Suspect.WaitMs: null, Maintenance: false } && (!isSelfMaintained || known is { ConfirmablePeer: null })
            ? $"bring {peer.Name} back; to see why this node waits: clusterctl groups"
            : $"it keeps its locks if it returns; to continue alone now, {NodeAdvice.Confirm(peer)}");

    private static AttentionDocument WaitForAll(IReadOnlyList<string> missing) => Advice.Serious(
        AttentionCauses.WaitForAll,
        Subject,
        $"the cluster waits for {Advice.Few(missing)}",
        "after a cold start it grants nothing until it has seen every node (wait-for-all)",
        $"start clusterd on {LargeCluster.Names(missing)}; or, after you made sure that "
            + $"{(missing.Count == 1 ? "it is" : "they are")} not running: clusterctl quorum assemble --force. "
            + "A missing node may then be fenced, and loses its locks");
}
