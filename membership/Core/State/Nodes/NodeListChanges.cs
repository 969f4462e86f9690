using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>The list of nodes: who is admitted, and what is kept of them.</content>
public sealed partial class ClusterState
{
    private readonly SortedSet<NodeId> _removed = [];

    /// <summary>Grows with every change of a node's number, name or addresses, and with every restored state.</summary>
    internal ulong PeersVersion { get; private set; }

    /// <summary>Whether this number belonged to a node that was removed: it is never used again.</summary>
    public bool IsRemoved(NodeId id) => _removed.Contains(id);

    private CommandOutcome ApplyNodeAdd(NodeAdd add)
    {
        if (FaultOf(add) is { } fault)
        {
            return Refused(OutcomeCode.Malformed, fault);
        }

        if (FindNode(add.Name) is { } named)
        {
            if (!IsSame(named, add))
            {
                return Refused(
                    OutcomeCode.Conflict,
                    $"a node can't be renamed or renumbered: {add.Name} is node {named.Id.Value}; choose another name, or remove that node first");
            }

            if (FeatureLevel >= FeatureLevels.Preconditions && FindToken(add.Token) is { Uses: 1 } replacement && replacement.WhyUseless(_applyingAtUnixMs) is null)
            {
                // Issued in the place of one whose answer was lost: it has done what it was for.
                UseToken(add.Token);
            }

            return Accepted(named.Id.Value);
        }

        // Fence devices compare names without case. This needs no feature level: no older build can know a name with a capital.
        if (Nodes.FirstOrDefault(other => other.Name.Equals(add.Name, StringComparison.OrdinalIgnoreCase)) is { } alike)
        {
            return Refused(
                OutcomeCode.Conflict,
                $"node {add.Name} can't be added: its name differs from {alike.Name} only by case; choose another name");
        }

        NodeId id = add.Node == 0 ? FirstFreeNumber() : new NodeId(add.Node);
        if (FindNode(id) is { } numbered)
        {
            return Refused(
                OutcomeCode.Conflict,
                $"a node can't be renamed: node {id.Value} is {numbered.Name}, not {add.Name}; choose another number, or remove that node first");
        }

        if (IsRemoved(id) && !Breaks(MembershipMutations.ReuseNumbers))
        {
            return Refused(
                OutcomeCode.Conflict, $"node {id.Value} was removed, and a number is never used again; choose another one (the next free is {FirstFreeNumber().Value})");
        }

        if ((EngineRules.RefusalOfVotes(Engine, add.Name, add.Votes) ?? EngineRules.RefusalOf(Engine, Settings.Values.Quorum, _nodes.Count + 1)) is { } lack)
        {
            return Refused(OutcomeCode.Unsupported, $"node {add.Name} can't be added: {lack}");
        }

        if (add.Token.Length > 0 && UseToken(add.Token) is { } refusal)
        {
            return refusal;
        }

        NodeRecord node = new(id, add.Name)
        {
            ReplicatedAddresses = [.. add.Addresses],
            Votes = (int)Math.Max(add.Votes, 1),
            IsArbiter = add.IsArbiter,
        };
        SetLabels(node, add.Labels);
        _nodes.Add(id, node);
        PeersVersion++;
        NodeAddedEvent added = new()
        {
            Node = id.Value,
            Name = node.Name,
            Votes = (uint)node.Votes,
            IsArbiter = node.IsArbiter,
            Who = add.Who,
        };
        added.Addresses.AddRange(node.ReplicatedAddresses);
        added.Labels.AddRange(SavedForms.Labels(node));
        Emit(new ClusterEvent { NodeAdded = added });
        return Accepted(id.Value);
    }

    private string? FaultOf(NodeAdd add)
    {
        string? fault = !NodeRules.IsNodeName(add.Name, FeatureLevel) ? $"a node's name has {NodeRules.NodeNameRuleAt(FeatureLevel)}"
            : add.Node > NodeRules.MaxNumber ? $"numbers go up to {NodeRules.MaxNumber}; choose a smaller one, or 0 for the next that is free"
            : add.Votes > ClusterConfiguration.MaxVotes ? $"a node has at most {ClusterConfiguration.MaxVotes} votes"
            : add.Who.Length == 0 && add.Token.Length == 0 ? "give the requester's name or a join token"
            : add.Addresses.Count == 0 ? "it has no address; name at least one as host:port"
            : NodeRules.Fault(add.Addresses) ?? NodeRules.Fault(add.Labels, FeatureLevel);
        return fault is null ? null : $"node {add.Name} can't be added: {fault}";
    }

    /// <summary>A request that was made twice: it names the node as it is, which has not come yet.</summary>
    private static bool IsSame(NodeRecord node, NodeAdd add) =>
        (add.Node == 0 || add.Node == node.Id.Value)
        && node.State == NodeLifeState.Absent
        && node.IsArbiter == add.IsArbiter
        && node.ReplicatedAddresses.SequenceEqual(add.Addresses);

    private NodeId FirstFreeNumber()
    {
        uint highest = 0;
        foreach (NodeId id in _nodes.Keys)
        {
            highest = Math.Max(highest, id.Value);
        }

        foreach (NodeId id in _removed)
        {
            highest = Math.Max(highest, id.Value);
        }

        return new NodeId(highest + 1);
    }

    private CommandOutcome? UseToken(string id)
    {
        if (FindToken(id) is not { } token)
        {
            return Refused(OutcomeCode.NotFound, $"there is no join token {id}; ask an operator for a new one");
        }

        if (token.Role != AccessRole.None)
        {
            return Refused(OutcomeCode.WrongState, $"the token {id} is for using the API, not for adding nodes; ask an operator for a join token");
        }

        if (token.WhyUseless(_applyingAtUnixMs) is { } why)
        {
            return Refused(OutcomeCode.WrongState, $"the join token {id} {why}; ask an operator for a new one");
        }

        token.Used += Breaks(MembershipMutations.ReuseTokens) ? 0U : 1U;
        return null;
    }

    private CommandOutcome ApplyNodeRemove(NodeRemove remove)
    {
        NodeId id = new(remove.Node);
        if (FindNode(id) is not { } node)
        {
            return IsRemoved(id) ? Accepted() : UnknownNode(remove.Node);
        }

        if (remove.Who.Length == 0)
        {
            return Refused(OutcomeCode.Malformed, $"removing {node.Name} needs the requester's name");
        }

        if (FeatureLevel >= FeatureLevels.Preconditions && RefuseOvertaken(node, remove.BasedOn) is { } overtaken)
        {
            return overtaken;
        }

        if (node.State is NodeLifeState.Up or NodeLifeState.Down)
        {
            return Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't be removed: it is {node.State.ToString().ToLowerInvariant()}; let it leave or fence it first");
        }

        if (AnybodyWaitsFor(node) || OpenOperation(node.Id, node.Incarnation) is not null || OpenUnfencing(node.Id) is not null)
        {
            return Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't be removed: a group waits for evidence that it is stopped, or a fence operation is open for it; remove it when that has ended");
        }

        if (Configuration.IsVoter(id) && !Configuration.IsDecidedBy(voter => voter != id && FindNode(voter) is not null))
        {
            // Who is removed is switched off, or its daemon ends: it would take its vote along, without which no change of voters can be decided.
            return Refused(
                OutcomeCode.WrongState,
                VotesOf(id) == VotesTotal
                    ? $"{node.Name} can't be removed: no other node votes; bring another node up first"
                    : $"{node.Name} can't be removed: without its vote ({VotesOf(id)} of {VotesTotal}) the other nodes have no majority; keep it running, drained, until another node votes in its "
                        + "place, or give it fewer votes");
        }

        _nodes.Remove(id);
        _removed.Add(id);
        foreach (FenceDeviceRecord device in Topology.Devices.Where(device => device.IsDisprovedFor(node.Name)).ToArray())
        {
            Topology.Put(device.Forgiven(node.Name));
        }

        PeersVersion++;
        Emit(new ClusterEvent { NodeRemoved = new NodeRemovedEvent { Node = id.Value, Name = node.Name, Who = remove.Who } });
        return Accepted();
    }

    private CommandOutcome ApplyNodeConfigure(NodeConfigure change)
    {
        if (FindNode(new NodeId(change.Node)) is not { } node)
        {
            return UnknownNode(change.Node);
        }

        string? fault = change.Who.Length == 0 ? "give the requester's name"
            : change.HasVotes && change.Votes is 0 or > ClusterConfiguration.MaxVotes ? $"a node has 1 to {ClusterConfiguration.MaxVotes} votes"
            : NodeRules.Fault(change.Addresses) ?? NodeRules.Fault(change.Labels, FeatureLevel);
        if (fault is not null)
        {
            return Refused(OutcomeCode.Malformed, $"{node.Name} can't be changed: {fault}");
        }

        if (RefuseOvertaken(node, change.BasedOn) is { } overtaken)
        {
            return overtaken;
        }

        if (EngineRules.RefusalOfVotes(Engine, node.Name, change.Votes) is { } lack)
        {
            return Refused(OutcomeCode.Unsupported, $"{node.Name} can't be changed: {lack}");
        }

        if (change is { HasArbiter: true, Arbiter: true } && WhyNoArbiter(node) is { } why)
        {
            return Refused(OutcomeCode.WrongState, $"{node.Name} can't become an arbiter: {why}");
        }

        SavedNode before = SavedForms.Of(node);
        if (change.Addresses.Count > 0 && !node.ReplicatedAddresses.SequenceEqual(change.Addresses))
        {
            node.ReplicatedAddresses = [.. change.Addresses];
            PeersVersion++;
        }

        node.Votes = change.HasVotes ? (int)change.Votes : node.Votes;
        node.IsMaintained = change.HasMaintenance ? change.Maintenance : node.IsMaintained;
        node.IsDraining = change.HasDraining ? change.Draining : node.IsDraining;
        node.IsArbiter = change.HasArbiter ? change.Arbiter : node.IsArbiter;
        if (change.SetLabels)
        {
            SetLabels(node, change.Labels);
        }

        if (!before.Equals(SavedForms.Of(node)))
        {
            EmitChanged(node, change.Who);
        }

        if (before.Maintenance && !node.IsMaintained && IsToBeProven(node) && OpenOperation(node.Id, node.Incarnation) is null)
        {
            SupersedeUnfencing(node);
            string state = node.State == NodeLifeState.Down ? "down" : "not proven stopped well enough";
            Open(node, Settings.Values.Fencing.OnDown, $"{state} when its maintenance ended", FenceOperation.ByCluster, "");
        }

        return Accepted();
    }

    private CommandOutcome? RefuseOvertaken(NodeRecord node, ulong basedOn) => basedOn == 0 || basedOn == node.Version
        ? null
        : Refused(OutcomeCode.Conflict, $"another change of {node.Name} came first; read it and try again");

    /// <summary>
    /// Why a node can't be made an arbiter now; null when it can. Of an arbiter that is gone nothing is in doubt, so it needs no proof: that must be true of the life that it has, and
    /// nobody may wait for proof about an earlier one.
    /// </summary>
    private string? WhyNoArbiter(NodeRecord node)
    {
        foreach ((GroupRecord group, MemberId member, _, _) in UnprovenMembers(node.Id, node.Incarnation))
        {
            return $"member {member.Value} is in group {group.Name}; drain it first";
        }

        return IsToBeProven(node) || AnybodyWaitsFor(node) || OpenOperation(node.Id, node.Incarnation) is not null
            ? "it is waiting to be fenced; try again when that has ended"
            : null;
    }

    // A drain takes no lock away, so a lock manager that is restarted during one must get back the locks of its holders.
    private bool AwaitsSuccessor(NodeRecord node, string group) =>
        _groups.TryGetValue(group, out GroupRecord? known) && known.Departed.Any(
            each => each.Member.Node == node.Id && each.Holders.Count > 0 && GroupWaits.IsExpelled(each, this));

    /// <summary>Why no lock manager may join a group from a node; null when it may.</summary>
    private CommandOutcome? RefuseToHold(NodeRecord node, string group) =>
        Breaks(MembershipMutations.IgnoreDraining) ? null
        : node.IsArbiter ? Refused(OutcomeCode.WrongState, $"{node.Name} is an arbiter: it only votes; run lock managers on other nodes")
        : node.IsDraining && !AwaitsSuccessor(node, group) ? Refused(OutcomeCode.WrongState, $"{node.Name} is being drained: no lock manager may join on it; join on another node, or end the draining")
        : node.AwaitsUnfencing && !Breaks(MembershipMutations.SkipUnfencing)
            ? Refused(OutcomeCode.WrongState, $"{node.Name} has not been unfenced yet by {string.Join(", ", Topology.UnfencingOf(node))}; join when it has, or see 'clusterctl fence history {node.Name}'")
        : null;

    /// <summary>
    /// Whether somebody waits for proof that the newest life of a node is stopped: it is down, or what is known of it, a human's word say, is less than a group demands.
    /// Then it can be fenced, and must be before it can join.
    /// </summary>
    internal bool IsToBeProven(NodeRecord node) =>
        node.State == NodeLifeState.Down || (node.State == NodeLifeState.Fenced && AnybodyWaitsFor(node));

    /// <summary>Whether a node is down in maintenance: the cluster does not have it switched off by itself, so whoever waits for it waits for an operator.</summary>
    internal bool IsLeftToAnOperator(NodeRecord node) =>
        node.IsMaintained && IsToBeProven(node) && OpenOperation(node.Id, node.Incarnation) is null;

    private void EmitChanged(NodeRecord node, string who)
    {
        NodeChangedEvent changed = new()
        {
            Node = node.Id.Value,
            Name = node.Name,
            Votes = (uint)node.Votes,
            Maintenance = node.IsMaintained,
            Draining = node.IsDraining,
            IsArbiter = node.IsArbiter,
            Who = who,
        };
        changed.Addresses.AddRange(node.ReplicatedAddresses);
        changed.Labels.AddRange(SavedForms.Labels(node));
        Emit(new ClusterEvent { NodeChanged = changed });
    }

    private static void SetLabels(NodeRecord node, IEnumerable<Label> labels)
    {
        node.LabelMap.Clear();
        foreach (Label label in labels)
        {
            node.LabelMap[label.Key] = label.Value;
        }
    }
}
