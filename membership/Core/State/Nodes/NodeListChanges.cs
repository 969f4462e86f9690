using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Decides whether a node may be added, removed or configured.</summary>
internal sealed class NodeListChanges(
    StateContext context,
    SettingsTable settings,
    TokenTable tokens,
    RevocationTable revocations,
    NodeTable nodes,
    VoterTable voters,
    FenceLedger ledger,
    TrustTable trust,
    GroupTable groups)
{
    public CommandOutcome Add(NodeAdd add)
    {
        if (FaultOf(add) is { } fault)
        {
            return context.Refused(OutcomeCode.Malformed, fault);
        }

        if (revocations.Refuse(add) is { } revoked)
        {
            return revoked;
        }

        if (nodes.Find(add.Name) is { } named)
        {
            if (!IsSame(named, add))
            {
                return context.Refused(
                    OutcomeCode.Conflict,
                    $"a node can't be renamed or renumbered: {add.Name} is node {named.Id.Value}; choose another name, "
                    + "or remove that node first");
            }

            if (context.FeatureLevel >= FeatureLevels.Preconditions
                && tokens.Find(add.Token) is { Uses: 1 } replacement
                && replacement.WhyUseless(context.AtUnixMs) is null)
            {
                // Issued in the place of one whose answer was lost: it has done what it was for.
                tokens.Use(add.Token);
            }

            revocations.Admitted(add);
            return context.Accepted(named.Id.Value);
        }

        // Fence devices compare names without case. This needs no feature level: no older build can know a name with a capital.
        if (nodes.All.FirstOrDefault(other => other.Name.Equals(add.Name, StringComparison.OrdinalIgnoreCase)) is { } alike)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"node {add.Name} can't be added: its name differs from {alike.Name} only by case; choose another name");
        }

        NodeId id = add.Node == 0 ? nodes.FirstFreeNumber() : new NodeId(add.Node);
        if (nodes.Find(id) is { } numbered)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"a node can't be renamed: node {id.Value} is {numbered.Name}, not {add.Name}; choose another number, "
                + "or remove that node first");
        }

        bool wasUsed = nodes.IsRemoved(id);
        if (Mutants.IsOn(context.Mutations, MembershipMutations.ReuseNumbers))
        {
            wasUsed = false;
        }

        if (wasUsed)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"node {id.Value} was removed, and a number is never used again; "
                + $"choose another one (the next free is {nodes.FirstFreeNumber().Value})");
        }

        string? lack = EngineRules.RefusalOfVotes(context.Engine, add.Name, add.Votes)
            ?? EngineRules.RefusalOf(context.Engine, settings.Values.Quorum, nodes.All.Count + 1);
        if (lack is not null)
        {
            return context.Refused(OutcomeCode.Unsupported, $"node {add.Name} can't be added: {lack}");
        }

        if (add.Token.Length > 0 && tokens.Use(add.Token) is { } refusal)
        {
            return refusal;
        }

        nodes.Add(id, add);
        revocations.Admitted(add);
        return context.Accepted(id.Value);
    }

    public CommandOutcome Remove(NodeRemove remove)
    {
        NodeId id = new(remove.Node);
        if (nodes.Find(id) is not { } node)
        {
            return nodes.IsRemoved(id) ? context.Accepted() : nodes.RefuseUnknown(remove.Node);
        }

        if (remove.Who.Length == 0)
        {
            return context.Refused(OutcomeCode.Malformed, $"removing {node.Name} needs the requester's name");
        }

        if (context.FeatureLevel >= FeatureLevels.Preconditions && RefuseOvertaken(node, remove.BasedOn) is { } overtaken)
        {
            return overtaken;
        }

        if (node.State is NodeLifeState.Up or NodeLifeState.Down)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't be removed: it is {node.State.ToString().ToLowerInvariant()}; "
                + "let it leave or fence it first");
        }

        if (groups.AnybodyWaitsFor(node)
            || ledger.OpenOperation(node.Id, node.Incarnation) is not null
            || ledger.OpenUnfencing(node.Id) is not null)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't be removed: a group waits for evidence that it is stopped, "
                + "or a fence operation is open for it; remove it when that has ended");
        }

        if (voters.Configuration.IsVoter(id)
            && !voters.Configuration.IsDecidedBy(voter => voter != id && nodes.Find(voter) is not null))
        {
            // Who is removed is switched off, or its daemon ends: it would take its vote along, without which no change of voters
            // can be decided.
            return context.Refused(
                OutcomeCode.WrongState,
                voters.VotesOf(id) == voters.VotesTotal
                    ? $"{node.Name} can't be removed: no other node votes; bring another node up first"
                    : $"{node.Name} can't be removed: without its vote ({voters.VotesOf(id)} of {voters.VotesTotal}) the other "
                        + "nodes have no majority; keep it running, drained, until another node votes in its place, "
                        + "or give it fewer votes");
        }

        if (context.FeatureLevel >= FeatureLevels.Rules && node.Labels.Keys.FirstOrDefault(NodeLabels.IsSoleCopy) is { } mark)
        {
            string disk = mark[NodeLabels.SoleCopyPrefix.Length..];
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't be removed: it has the only current copy of {disk}. To give that data up, run "
                    + $"'clusterctl drbd discard {disk}' on another node");
        }

        trust.Forgive(node);
        nodes.Remove(node, remove.Who);
        revocations.Removed(node.Name, remove);
        return context.Accepted();
    }

    public CommandOutcome Configure(NodeConfigure change)
    {
        if (nodes.Find(new NodeId(change.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(change.Node);
        }

        string? fault = change.Who.Length == 0 ? "give the requester's name"
            : change.HasVotes && change.Votes is 0 or > ClusterConfiguration.MaxVotes
                ? $"a node has 1 to {ClusterConfiguration.MaxVotes} votes"
            : NodeRules.Fault(change.Addresses) ?? NodeRules.Fault(change.Labels, context.FeatureLevel);
        if (fault is not null)
        {
            return context.Refused(OutcomeCode.Malformed, $"{node.Name} can't be changed: {fault}");
        }

        if (RefuseOvertaken(node, change.BasedOn) is { } overtaken)
        {
            return overtaken;
        }

        if (EngineRules.RefusalOfVotes(context.Engine, node.Name, change.Votes) is { } lack)
        {
            return context.Refused(OutcomeCode.Unsupported, $"{node.Name} can't be changed: {lack}");
        }

        if (change is { HasArbiter: true, Arbiter: true } && WhyNoArbiter(node) is { } why)
        {
            return context.Refused(OutcomeCode.WrongState, $"{node.Name} can't become an arbiter: {why}");
        }

        bool wasMaintained = node.IsMaintained;
        if (change.HasMaintenance)
        {
            node.IsMaintenancePending = change is { Maintenance: true, AwaitsNode: true } && !node.IsSpared && MustPrepare(node);
        }

        nodes.Configure(node, change);
        if (wasMaintained && !node.IsMaintained && groups.IsToBeProven(node)
            && ledger.OpenOperation(node.Id, node.Incarnation) is null)
        {
            ledger.SupersedeUnfencing(node);
            string state = node.State == NodeLifeState.Down ? "down" : "not proven stopped well enough";
            string reason = $"{state} when its maintenance ended";
            ledger.Open(node, settings.Values.Fencing.OnDown, reason, FenceOperation.ByCluster, "");
        }

        return context.Accepted();
    }

    private bool MustPrepare(NodeRecord node) =>
        context.FeatureLevel >= FeatureLevels.Intent
        && node is { State: NodeLifeState.Up, IsArbiter: false }
        && ((settings.Values.Quorum.TwoNode && !voters.Configuration.PartnerOf(node.Id).IsNone)
            || (context.FeatureLevel >= FeatureLevels.Rules
                && SecondVote.IsComing(settings.Values.Quorum, voters.Configuration, nodes.All))
            || groups.All.Any(group => SummaryRules.IsNeededOf(node, group)));

    private string? FaultOf(NodeAdd add)
    {
        string? fault = !NodeRules.IsNodeName(add.Name, context.FeatureLevel)
            ? $"a node's name has {NodeRules.NodeNameRuleAt(context.FeatureLevel)}"
            : add.Node > NodeRules.MaxNumber
                ? $"numbers go up to {NodeRules.MaxNumber}; choose a smaller one, or 0 for the next that is free"
            : add.Votes > ClusterConfiguration.MaxVotes ? $"a node has at most {ClusterConfiguration.MaxVotes} votes"
            : add.Who.Length == 0 && add.Token.Length == 0 ? "give the requester's name or a join token"
            : add.Addresses.Count == 0 ? "it has no address; name at least one as host:port"
            : NodeRules.Fault(add.Addresses) ?? NodeRules.Fault(add.Labels, context.FeatureLevel);
        return fault is null ? null : $"node {add.Name} can't be added: {fault}";
    }

    /// <summary>A request that was made twice: it names the node as it is, which has not come yet.</summary>
    private static bool IsSame(NodeRecord node, NodeAdd add) =>
        (add.Node == 0 || add.Node == node.Id.Value)
        && node.State == NodeLifeState.Absent
        && node.IsArbiter == add.IsArbiter
        && node.ReplicatedAddresses.SequenceEqual(add.Addresses);

    private CommandOutcome? RefuseOvertaken(NodeRecord node, ulong basedOn) => basedOn == 0 || basedOn == node.Version
        ? null
        : context.Refused(OutcomeCode.Conflict, $"another change of {node.Name} came first; read it and try again");

    /// <summary>
    /// Why a node can't be made an arbiter now; null when it can. Of an arbiter that is gone nothing is in doubt, so it needs no
    /// proof: that must be true of the incarnation that it has, and nobody may wait for proof about an earlier one.
    /// </summary>
    private string? WhyNoArbiter(NodeRecord node)
    {
        foreach ((GroupRecord group, MemberId member, _, _) in groups.UnprovenMembers(node.Id, node.Incarnation))
        {
            return $"member {member.Value} is in group {group.Name}; drain it first";
        }

        return groups.IsToBeProven(node)
            || groups.AnybodyWaitsFor(node)
            || ledger.OpenOperation(node.Id, node.Incarnation) is not null
            ? "it is waiting to be fenced; try again when that has ended"
            : null;
    }
}
