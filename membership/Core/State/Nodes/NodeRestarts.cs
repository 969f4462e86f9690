using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// An incarnation that outlives its daemon. To the other nodes the gap is a pause: nothing here grants a lease, ends one, or
/// counts as evidence, and the log orders a resumption before or after the incarnation's end (S5).
/// </summary>
internal sealed class NodeRestarts(
    StateContext context,
    SettingsTable settings,
    NodeTable nodes,
    VoterTable voters,
    AssemblyTable assembly,
    FenceLedger ledger,
    GroupTable groups,
    FeatureGate features,
    QuorumRules quorum,
    FenceAttempts attempts,
    NodeSuccession succession)
{
    /// <summary>Why a node that is up may not announce a restart, and what to do; null if it may.</summary>
    public RestartRefusal? WhyNoRestart(NodeRecord node, TimeSpan grace)
    {
        if (context.FeatureLevel < FeatureLevels.Restarts)
        {
            string lack = $"that needs feature level {FeatureLevels.Restarts}, and the cluster runs at {context.FeatureLevel}";
            return features.Admits(FeatureLevels.Restarts)
                ? new($"{lack} until all nodes have joined or the startup grace ends; wait for that", IsTemporary: true)
                : new($"{lack}; upgrade clusterd on all nodes first");
        }

        if (ledger.OpenOperation(node.Id, node.Incarnation) is { } operation)
        {
            return new($"fence operation {operation.Id.Value} is open for {node.Name}; wait for its end", IsTemporary: true);
        }

        // A drain unmounts nothing, and with a kernel-held member a stop and a start would get the node fenced.
        if (node.IsDraining && !groups.HasKernelMember(node))
        {
            return new($"{node.Name} is drained; stop clusterd and start it instead");
        }

        NodeRecord[] others = [.. nodes.All.Where(other => quorum.IsThereWithout(node, other))];
        NodeRecord? restarting = Array.Find(others, other => other.IsRestarting);
        QuorumPolicy policy = settings.Values.Quorum;

        // Each of two would wait for the other's grace, and their turns to fence could coincide.
        if (policy.TwoNode && restarting is not null && !voters.Configuration.PartnerOf(node.Id).IsNone)
        {
            return new($"clusterd is restarting on {restarting.Name}; wait for that", IsTemporary: true);
        }

        bool Votes(NodeId voter) => Array.Exists(others, other => other.Id == voter && !other.IsAwaited);
        if (voters.Configuration.IsDecidedBy(Votes))
        {
            return null;
        }

        // Without quorum no node has a lease, and a watchdog without a poison pill is petted only for one.
        string? harm = Array.Find(others, other => other.SelfFencing > TimeSpan.Zero) is { } guarded
            ? $"the watchdog of {guarded.Name} could reset it; bring another voter up first"
            : others.Length > 0 && policy.NoQuorum == NoQuorumPolicy.Stop && policy.NoQuorumStopAfter <= grace
            ? "quorum.noQuorum could end their locks; bring another voter up, or set quorum.noQuorumStopAfter above the grace"
            : null;
        return harm is null ? AwaitTurn(others) : new(
            $"the other nodes would have no quorum meanwhile, and {harm}",
            IsTemporary: restarting is not null || quorum.WouldLeaveNoQuorum(node));
    }

    /// <summary>Daemons that are upgraded at the same time take turns, so that the voters are not away together.</summary>
    private RestartRefusal? AwaitTurn(NodeRecord[] others)
    {
        if (Mutants.IsOn(context.RestartMutations, RestartMutations.RestartTogether))
        {
            return null;
        }

        return context.FeatureLevel >= FeatureLevels.Intent
            && Array.Find(others, other => other.IsRestarting && voters.Configuration.IsVoter(other.Id)) is { } restarting
                ? new($"clusterd is restarting on {restarting.Name}; wait for that", IsTemporary: true)
                : null;
    }

    public CommandOutcome Announce(NodeRestart restart)
    {
        if (nodes.Find(new NodeId(restart.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(restart.Node);
        }

        if (!nodes.IsStillUp(node.Id, new Incarnation(restart.Incarnation)) || node.Resumptions != restart.Resumptions)
        {
            return context.Refused(
                OutcomeCode.Stale, $"this daemon no longer runs incarnation {restart.Incarnation} of {node.Name}");
        }

        if (restart.GraceMs > 0 && WhyNoRestart(node, TimeSpan.FromMilliseconds(restart.GraceMs)) is { } refusal)
        {
            return context.Refused(OutcomeCode.WrongState, refusal.Reason);
        }

        node.RestartGrace = TimeSpan.FromMilliseconds(restart.GraceMs);
        node.RestartIndex = restart.GraceMs > 0 ? context.Index.Value : 0;
        return context.Accepted();
    }

    public CommandOutcome Resume(NodeResume resume)
    {
        if (nodes.Find(new NodeId(resume.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(resume.Node);
        }

        if (Mutants.IsOn(context.RestartMutations, RestartMutations.ResumeAfterDown)
            && node.Incarnation.Value == resume.Incarnation)
        {
            node.State = NodeLifeState.Up;
        }

        if (!nodes.IsStillUp(node.Id, new Incarnation(resume.Incarnation)))
        {
            return context.Refused(OutcomeCode.WrongState, "the incarnation has ended");
        }

        if (node.BootId.Length == 0 || node.BootId != resume.BootId)
        {
            return context.Refused(OutcomeCode.WrongState, "the incarnation began on another boot or machine");
        }

        // Every new group would wait for this incarnation, which only a reboot can end while it holds a service.
        if (context.IsFromBefore(node) && groups.HoldsService(node))
        {
            return context.Refused(OutcomeCode.WrongState, "it held a service when the cluster was recovered");
        }

        if (resume.FeatureLevel < context.FeatureLevel)
        {
            return context.Refused(OutcomeCode.Unsupported, $"this daemon does not support feature level {context.FeatureLevel}");
        }

        // The request of a daemon that died before it was decided must not displace that daemon's successor.
        if (node.Resumptions != resume.Resumptions)
        {
            return context.Refused(OutcomeCode.Stale, "another daemon resumed the incarnation meanwhile");
        }

        // The incarnation's own boot goes on, so another boot that waits to replace it is a copy.
        if (node.Successor is not null)
        {
            succession.NoteCopy(new NodeCopied { Node = resume.Node, Incarnation = resume.Incarnation });
        }

        node.Resumptions++;
        node.Nonce = resume.Nonce;
        node.ApiUrl = resume.ApiUrl;
        node.FeatureLevel = resume.FeatureLevel;

        // A new process does not show that the cluster was never wholly down: see Assembly.
        assembly.Forget(node.Incarnation);
        attempts.EndAttemptsOf(node);
        return context.Accepted();
    }
}
