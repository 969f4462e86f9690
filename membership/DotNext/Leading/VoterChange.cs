namespace Cluster.DotNext;

/*
Voters change one at a time (Raft thesis §4.1), so any majority before a change meets any majority after it.

A configuration is in force when it is appended, not when it is applied as in DotNext's own AddMemberAsync: the commit index is
not on disk, so after a restart a node would go back to voters that are several changes old. DotNext's members follow the log with
a delay (Driver); until they have, this node does not stand (Elections) and nothing is committed (Tenure.IsRosterSettled). As
usual a change begins only after the one before it and an entry of this term are committed.

The lease (S2). What was published under a configuration C rests on promises of a majority of C. Whoever is elected under C, or
under a configuration one voter away from C, needs one of those voters. Two changes away that is no longer so. Therefore a change
begins only when everything published so far is over, or is covered by promises of a majority of the present voters. A later
leader is elected only after all that was published is over, so its changes don't matter.

A leader does not take its own vote away: DotNext would stop leading before the entry is replicated, and of two voters neither
could then be elected. It steps down, and the next leader makes the change.
*/

/// <summary>Which changes of the configuration this engine begins.</summary>
internal static class VoterChange
{
    /// <returns>Why the change is refused; null when it has begun at <paramref name="index"/>.</returns>
    public static string? Begin(Replica replica, Tenure tenure, ConfigurationChange change, out LogIndex index)
    {
        index = LogIndex.Zero;
        ClusterConfiguration current = replica.Log.Configuration;
        ClusterConfiguration next = current;
        if ((WhyNotNow(replica, tenure) ?? ConfigurationRules.Enter(current, change, out next)) is { } problem)
        {
            return problem;
        }

        next = next.IsJoint ? ConfigurationRules.Leave(next) : next;
        if ((WhyUnsupported(current, next) ?? WhyNotCaughtUp(replica, tenure, change)) is { } refusal)
        {
            return refusal;
        }

        if (!next.IsVoter(replica.Self))
        {
            replica.Elections.StandBack();
            replica.StepDown();
            return "a leader can't give up its own vote, so it has stepped down: ask the next leader";
        }

        index = tenure.Reconfigure(next);
        return null;
    }

    /// <inheritdoc cref="IReplicatedLog.IsCaughtUp"/>
    public static bool IsCaughtUp(Replica replica, Tenure tenure, NodeId learner) =>
        replica.Log.Configuration.IsLearner(learner)
        && tenure.Find(learner) is { IsAnswering: true, Disk.IsSettled: true } peer
        && peer.Match >= replica.Log.Configurations.NewestIndex
        && peer.Match + (ulong)replica.Options.MaxPromotionLag >= replica.Log.Commit;

    private static string? WhyNotNow(Replica replica, Tenure tenure)
    {
        LocalLog log = replica.Log;
        return !tenure.IsBarrierCommitted ? "this leader has not committed anything in its term yet: try again shortly"
            : log.Configurations.NewestIndex > log.Commit
                ? $"another change is in progress ({log.Configuration}): wait until it is done"
            : replica.Now < tenure.Published && tenure.PromisedUntil() < tenure.Published
                ? "the present voters have yet to confirm this leader: try again shortly"
            : null;
    }

    private static string? WhyUnsupported(ClusterConfiguration current, ClusterConfiguration next)
    {
        EngineTraits traits = EngineTraits.Of(ConsensusEngine.DotNext);
        int changed = next.Voters.Except(current.Voters).Count() + current.Voters.Except(next.Voters).Count();
        return next.Votes.Any(votes => votes != 1) ? traits.Refusal(EngineCapabilities.Weights, "it")
            : changed > 1 ? traits.Refusal(EngineCapabilities.JointChanges, "it")
            : traits.RefusalOfNodes(next.Voters.Length, "voters");
    }

    private static string? WhyNotCaughtUp(Replica replica, Tenure tenure, ConfigurationChange change) => change.Steps
        .Where(step => step.Kind == ConfigurationStepKind.Promote && !IsCaughtUp(replica, tenure, step.Node))
        .Select(step => $"node {step.Node.Value} does not answer or has not caught up: start it, and try again")
        .FirstOrDefault();
}
