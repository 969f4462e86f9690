using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The groups, and which of their members are not proven stopped.</summary>
internal sealed class GroupTable(StateContext context, NodeTable nodes)
{
    public const int NameLimit = 64;

    private readonly SortedDictionary<string, GroupRecord> _groups = new(StringComparer.Ordinal);

    public IReadOnlyCollection<GroupRecord> All => _groups.Values;

    public InterimRules Interim => field ??= new InterimRules(nodes);

    public ForgottenGroups Forgotten { get; } = new();

    public GroupRecord? Find(string name) => _groups.GetValueOrDefault(name);

    /// <summary>The groups in which a node has a present or a departed member, ordered by name.</summary>
    public IEnumerable<GroupRecord> Of(NodeId node) =>
        All.Where(group => group.MemberMap.HasAnyOn(node) || group.DepartedMap.HasAnyOn(node));

    public static bool IsGroupName(string name) =>
        name.Length is > 0 and <= NameLimit
        && name.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '.' or '_' or '-');

    public static int LowestFreeSlot(GroupRecord group)
    {
        HashSet<int> taken = [.. group.MemberMap.Values.Select(record => record.Member.Slot)];
        taken.UnionWith(group.DepartedMap.Values.Select(departed => departed.Member.Slot));
        int slot = 0;
        while (taken.Contains(slot))
        {
            slot++;
        }

        return slot;
    }

    /// <summary>
    /// The group members of a node's incarnation about which it is not known that they are gone: present ones, and departed ones
    /// that wait for proof.
    /// </summary>
    public IEnumerable<(GroupRecord Group, MemberId Member, int ProcessId, ulong ProcessStart)> UnprovenMembers(
        NodeId node,
        Incarnation incarnation)
    {
        foreach (GroupRecord group in Of(node))
        {
            foreach (GroupMemberRecord record in group.MemberMap.Values)
            {
                if (record.Member.Node == node && record.Member.Incarnation == incarnation)
                {
                    yield return (group, record.Member.Id, record.ProcessId, record.ProcessStart);
                }
            }

            foreach (DepartedMember departed in group.DepartedMap.Values)
            {
                if (!departed.Clean && departed.Member.Node == node && departed.Member.Incarnation == incarnation)
                {
                    yield return (group, departed.Member.Id, departed.ProcessId, departed.ProcessStart);
                }
            }
        }
    }

    public bool AnybodyWaitsFor(NodeRecord node)
    {
        foreach (GroupRecord group in Of(node.Id))
        {
            foreach (DepartedMember departed in group.DepartedMap.Values)
            {
                if (!departed.Clean && departed.Member.Node == node.Id)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>
    /// Whether somebody waits for proof that the newest incarnation of a node is stopped: it is down, or what is known of it, a
    /// human's word say, is less than a group demands. Then it can be fenced, and must be before it can join.
    /// </summary>
    public bool IsToBeProven(NodeRecord node) =>
        node.State == NodeLifeState.Down || (node.State == NodeLifeState.Fenced && AnybodyWaitsFor(node));

    public bool HoldsService(NodeRecord node) =>
        All.Any(group => group.IsService && group.Members.Any(each => each.Member.Node == node.Id));

    public bool ServiceWaitsFor(NodeRecord node) =>
        All.Any(group => group.IsService && group.Departed.Any(each => !each.Clean && each.Member.Node == node.Id));

    public bool HasKernelMember(NodeRecord node) =>
        All.Any(group => group.IsKernelHeld && group.Members.Any(each => each.Member.Incarnation == node.Incarnation));

    /// <summary>The first node with a member of a group whose daemon is restarting; null if there is none.</summary>
    public NodeRecord? RestartingIn(GroupRecord group) => FindNodeIn(group, static node => node.IsRestarting);

    /// <summary>Whether a member of the group is on a suspect node.</summary>
    public bool HasSuspect(GroupRecord group) => FindNodeIn(group, static node => node.IsSuspect) is not null;

    /// <summary>
    /// A group of a name that the state does not know. It may have been there before the cluster was recovered or restored, so
    /// its generations go on above what they can have reached, and it waits for proof about every incarnation of before: any of
    /// them may have been in it (S3). Builds that do not know this rule are refused in such a cluster, so it needs no feature
    /// level.
    /// </summary>
    public GroupRecord Add(string name, Evidence requiredEvidence, string kind)
    {
        Generation last = new(Math.Max(Forgotten.Take(name), context.Founding.Forgotten.Value));
        if (Mutants.IsOn(context.ForgettingMutations, ForgettingMutations.DropGenerationWithGroup))
        {
            last = context.Founding.Forgotten;
        }

        GroupRecord group = new(name, requiredEvidence) { Generation = last, Kind = kind };
        foreach (NodeRecord node in nodes.All)
        {
            bool isOfBefore = node.Incarnation != Incarnation.None && context.IsFromBefore(node);
            bool mayRun = node.State is NodeLifeState.Up or NodeLifeState.Down
                || (node.State == NodeLifeState.Fenced && node.Evidence < requiredEvidence)
                || (group.IsService && node is { State: NodeLifeState.Fenced, Evidence: Evidence.FabricCut, ConfirmedBy: "" });
            if (Mutants.IsOn(context.Mutations, MembershipMutations.RestartGroupBeforeEvidence))
            {
                continue;
            }

            if (isOfBefore && mayRun)
            {
                MemberId id = new(context.Founding.StandInFor(node.Id));
                GroupMember member = new(id, LowestFreeSlot(group), node.Id, node.Name, node.Incarnation, "");
                group.DepartedMap.Add(member.Id, new DepartedMember(member, Clean: false, ProcessId: 0, ProcessStart: 0));
            }
        }

        _groups.Add(name, group);
        return group;
    }

    /// <summary>Holders and orphans belong to a present or a departed member, and an empty group has neither.</summary>
    public CommandOutcome Forget(GroupForget forget)
    {
        GroupsForgottenEvent forgotten = new();
        foreach (GroupRecord group in forget.Groups.Select(Find).OfType<GroupRecord>())
        {
            bool isUnused = group.MayBeForgotten;
            if (Mutants.IsOn(context.ForgettingMutations, ForgettingMutations.ForgetAwaitingGroup))
            {
                isUnused = group.Members.Count == 0;
            }

            if (isUnused)
            {
                _groups.Remove(group.Name);
                Forgotten.Add(group);
                forgotten.Groups.Add(group.Name);
            }
        }

        if (forgotten.Groups.Count == 0)
        {
            return context.Refused(OutcomeCode.Stale, "none of the groups to forget is empty");
        }

        context.Emit(new ClusterEvent { GroupsForgotten = forgotten });
        return context.Accepted();
    }

    public void Save(SavedState saved) => saved.Groups.AddRange(_groups.Values.Select(SavedForms.Of));

    public void Restore(SavedState saved)
    {
        Forgotten.Restore(saved);
        _groups.Clear();
        foreach (SavedGroup group in saved.Groups)
        {
            _groups.Add(group.Name, SavedForms.ToGroup(group));
        }
    }

    private NodeRecord? FindNodeIn(GroupRecord group, Predicate<NodeRecord> fits)
    {
        foreach (GroupMemberRecord record in group.MemberMap.Values)
        {
            if (nodes.Find(record.Member.Node) is { } node && fits(node))
            {
                return node;
            }
        }

        return null;
    }
}
