using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>
/// An incarnation that outlives its daemon. To the other nodes the gap is a pause: nothing here grants a lease, ends one, or
/// counts as evidence, and the log orders a resumption before or after the incarnation's end (S5).
/// </content>
public sealed partial class ClusterState
{
    /// <summary>Canaries for the simulator; never set in production.</summary>
    internal RestartMutations RestartMutations { get; init; }

    /// <summary>The first node with a member of a group whose daemon is restarting; null if there is none.</summary>
    internal NodeRecord? RestartingIn(GroupRecord group)
    {
        foreach (GroupMemberRecord record in group.MemberMap.Values)
        {
            if (FindNode(record.Member.Node) is { IsRestarting: true } node)
            {
                return node;
            }
        }

        return null;
    }

    /// <summary>Why a node that is up may not announce a restart, and what to do; null if it may.</summary>
    internal RestartRefusal? WhyNoRestart(NodeRecord node, TimeSpan grace)
    {
        if (FeatureLevel < FeatureLevels.Restarts)
        {
            string lack = $"that needs feature level {FeatureLevels.Restarts}, and the cluster runs at {FeatureLevel}";
            return CanReach(FeatureLevels.Restarts)
                ? new($"{lack} until all nodes have joined or the startup grace ends; wait for that", IsTemporary: true)
                : new($"{lack}; upgrade clusterd on all nodes first");
        }

        if (OpenOperation(node.Id, node.Incarnation) is { } operation)
        {
            return new($"fence operation {operation.Id.Value} is open for {node.Name}; wait for its end", IsTemporary: true);
        }

        // A drain unmounts nothing, and with a kernel-held member a stop and a start would get the node fenced.
        if (node.IsDraining && !HasKernelMember(node))
        {
            return new($"{node.Name} is drained; stop clusterd and start it instead");
        }

        NodeRecord[] others = [.. _nodes.Values.Where(other => IsThereWithout(node, other))];
        NodeRecord? restarting = Array.Find(others, other => other.IsRestarting);
        QuorumPolicy quorum = Settings.Values.Quorum;

        // Each of two would wait for the other's grace, and their turns to fence could coincide.
        if (quorum.TwoNode && restarting is not null && !Configuration.PartnerOf(node.Id).IsNone)
        {
            return new($"clusterd is restarting on {restarting.Name}; wait for that", IsTemporary: true);
        }

        if (Configuration.IsDecidedBy(voter => Array.Exists(others, other => other.Id == voter && !other.IsRestarting)))
        {
            return null;
        }

        // Without quorum no node has a lease, and a watchdog without a poison pill is petted only for one.
        string? harm = Array.Find(others, other => other.SelfFencing > TimeSpan.Zero) is { } guarded
            ? $"the watchdog of {guarded.Name} could reset it; bring another voter up first"
            : others.Length > 0 && quorum.NoQuorum == NoQuorumPolicy.Stop && quorum.NoQuorumStopAfter <= grace
            ? "quorum.noQuorum could end their locks; bring another voter up, or set quorum.noQuorumStopAfter above the grace"
            : null;
        return harm is null ? null : new(
            $"the other nodes would have no quorum meanwhile, and {harm}",
            IsTemporary: restarting is not null || WouldLeaveNoQuorum(node));
    }

    private CommandOutcome ApplyNodeRestart(NodeRestart restart)
    {
        if (FindNode(new NodeId(restart.Node)) is not { } node)
        {
            return UnknownNode(restart.Node);
        }

        if (!IsStillUp(node.Id, new Incarnation(restart.Incarnation)) || node.Resumptions != restart.Resumptions)
        {
            return Refused(OutcomeCode.Stale, $"this daemon no longer runs incarnation {restart.Incarnation} of {node.Name}");
        }

        if (restart.GraceMs > 0 && WhyNoRestart(node, TimeSpan.FromMilliseconds(restart.GraceMs)) is { } refusal)
        {
            return Refused(OutcomeCode.WrongState, refusal.Reason);
        }

        node.RestartGrace = TimeSpan.FromMilliseconds(restart.GraceMs);
        node.RestartIndex = restart.GraceMs > 0 ? _applying.Value : 0;
        return Accepted();
    }

    private CommandOutcome ApplyNodeResume(NodeResume resume)
    {
        if (FindNode(new NodeId(resume.Node)) is not { } node)
        {
            return UnknownNode(resume.Node);
        }

        if (RestartMutations.HasFlag(RestartMutations.ResumeAfterDown) && node.Incarnation.Value == resume.Incarnation)
        {
            node.State = NodeLifeState.Up;
        }

        if (!IsStillUp(node.Id, new Incarnation(resume.Incarnation)))
        {
            return Refused(OutcomeCode.WrongState, "the incarnation has ended");
        }

        if (node.BootId.Length == 0 || node.BootId != resume.BootId)
        {
            return Refused(OutcomeCode.WrongState, "the incarnation began on another boot or machine");
        }

        if (resume.FeatureLevel < FeatureLevel)
        {
            return Refused(OutcomeCode.Unsupported, $"this daemon does not support feature level {FeatureLevel}");
        }

        // The request of a daemon that died before it was decided must not displace that daemon's successor.
        if (node.Resumptions != resume.Resumptions)
        {
            return Refused(OutcomeCode.Stale, "another daemon resumed the incarnation meanwhile");
        }

        // The incarnation's own boot goes on, so another boot that waits to replace it is a copy.
        if (node.Successor is not null)
        {
            ApplyNodeCopied(new NodeCopied { Node = resume.Node, Incarnation = resume.Incarnation });
        }

        node.Resumptions++;
        node.Nonce = resume.Nonce;
        node.ApiUrl = resume.ApiUrl;
        node.FeatureLevel = resume.FeatureLevel;

        // A new process does not show that the cluster was never wholly down: see Assembly.
        _assembled.Remove(resume.Incarnation);
        EndAttemptsOf(node);
        return Accepted();
    }

    /// <summary>The former daemon can't report them, and the new one must not carry them out a second time.</summary>
    private void EndAttemptsOf(NodeRecord executor)
    {
        foreach (FenceOperation operation in _openOperations.Values.ToArray())
        {
            if (operation.Running is { } running && running.ExecutorIncarnation == executor.Incarnation)
            {
                ApplyAttemptEnd(new FenceAttemptEnd
                {
                    Operation = operation.Id.Value,
                    Attempt = running.Number,
                    Failure = AttemptFailures.Unreported,
                    Detail = "the executor's daemon restarted before it reported",
                });
            }
        }
    }
}
