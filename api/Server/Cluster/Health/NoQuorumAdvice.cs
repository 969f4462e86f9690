using Cluster.Api.Contract;
using Cluster.Consensus;
using Cluster.Runtime;

namespace Cluster.Api.Server.Cluster;

/// <summary>The ways out for a node without quorum: first the one that loses nothing, then the command and its price.</summary>
internal static class NoQuorumAdvice
{
    public static AttentionDocument Of(ClusterDocument view, LocalFacts facts)
    {
        (string self, QuorumDocument quorum) = (view.AnsweredBy, view.Quorum);
        QuorumFacts known = facts.Quorum ?? QuorumFacts.Of(facts.Votes);
        ClusterConfiguration voters = known.Voters;
        NodeId[] voting = [.. voters.Members.Where(voters.IsVoter)];
        PeerLinkStatus[] silent =
        [
            .. voting.Select(id => facts.Peers.GetValueOrDefault(id.Value)).OfType<PeerLinkStatus>()
                .Where(link => link.Name != self && !(link.SilentFor <= PresentView.MaxSilence(quorum, facts))),
        ];
        string names = Advice.Few([.. silent.Select(link => link.Name)]);
        bool hearsMajority = voters.IsDecidedBy(id => !Array.Exists(silent, link => link.Node == id));
        string why = quorum.Leader is null ? "it sees no leader"
            : quorum.Leader == self ? "it leads, but no majority answers"
            : $"it has no lease from the leader {quorum.Leader}";
        string detail = $"{why}{(silent.Length > 0 ? $", and does not hear {names}" : "")}; "
            + $"it grants nothing and accepts no changes{(known.Wait.Length > 0 ? $". It waits for {known.Wait}" : "")}";
        string check = voting.Length == 1
            ? "check that the only voter runs clusterd and can be reached"
            : $"check that nodes with {Majority(voters.Votes.Sum())} run clusterd and reach each other"
                + (voters.IsJoint ? $", and also with {Majority(voters.OutgoingVotes.Sum())} before the unfinished change" : "");
        string remedy = (known.ConfirmablePeer, quorum.Leader) switch
        {
            ({ } peer, _) when !hearsMajority =>
                $"bring {peer} back; or, to continue alone, {NodeAdvice.Confirm(peer)}",
            (_, { } leader) => quorum.Policy?.WaitForAll == true
                ? $"{check}. After a cold start, status on {leader} names the nodes that it waits for. To continue without "
                    + $"them, make sure that they are off, and run on {leader}: clusterctl quorum assemble --force"
                : check,
            _ when !hearsMajority =>
                $"start clusterd on {names}, and {check}. If that is impossible, make sure that the missing voters are off, "
                    + Recover(self, known),

            // This node may have stopped before it learned that its vote was handed over.
            _ when silent.Length > 0 =>
                $"start clusterd on {names}: after a shutdown, the nodes that stopped last may hold all votes. Then {check}. "
                    + $"Only if the other voters are lost or have lost their data folders: stop them, {Recover(self, known)}",
            _ when voting.Length > 1 =>
                $"{check}. Only if the other voters have lost their data folders: stop them, {Recover(self, known)}",
            _ => check,
        };
        return Advice.Serious(AttentionCauses.NoQuorum, "quorum", $"{self} has no quorum", detail, remedy);
    }

    /// <summary>What the status advises, as a sentence for a refusal; null if it reports no lack of quorum.</summary>
    public static string? RemedyIn(ClusterDocument view) => view.Attention
        .Where(item => item.Cause is AttentionCauses.NoQuorum or AttentionCauses.WaitForAll or AttentionCauses.Bootstrap)
        .Select(item => $"{char.ToUpperInvariant(item.Remedy[0])}{item.Remedy[1..]}.")
        .FirstOrDefault();

    private static string Majority(int votes) => $"at least {ClusterConfiguration.MajorityOf(votes)} of the {votes} votes";

    private static string Recover(string self, QuorumFacts known) =>
        $"stop clusterd and the lock managers on {self}, and run: clusterctl recover {Quoted(known.DataFolder)}; then start "
        + $"them again. That loses the changes of settings, devices, nodes and tokens that {self} has missed, and the other "
        + "nodes can rejoin only with empty data folders. If all of them are off or were stopped cleanly, add --all-stopped: "
        + "their locks are then released without a fence, and they rejoin by themselves";

    private static string Quoted(string path) => path.All(letter => char.IsLetterOrDigit(letter) || "/._-".Contains(letter))
        ? path
        : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
