using Cluster.Client;
using Cluster.Locks.InProcess.Testing;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Support;

/// <summary>
/// An <see cref="InMemoryCluster"/> with what only the managers' own tests need of a daemon: drains, admission, keys, kernel-held
/// members and injected faults. Generations, slots and the wait for fencing are those of <see cref="InMemoryGroup"/>.
/// </summary>
internal sealed class ScriptedCluster(InMemoryCluster inner)
{
    private readonly List<ScriptedNode> _nodes = [];
    private readonly SortedDictionary<MemberId, ScriptedMember> _joined = [];

    public ScriptedCluster()
        : this(new InMemoryCluster())
    {
    }

    /// <summary>False: below feature level 11, where no member has a fingerprint until <see cref="PublishKeys"/>.</summary>
    public bool PublishesKeys { get; set; } = true;

    /// <summary>True: members are asked the admission question, so a joiner must be reachable while it joins.</summary>
    public bool AsksAdmission { get; set; }

    /// <summary>All members that ever joined a group, in that order.</summary>
    public IReadOnlyList<MemberId> Joined => Read(() => _joined.Keys.ToArray());

    private IEnumerable<ScriptedMember> Present =>
        _joined.Values.Where(member => inner.Groups[member.Group].Members.Contains(member.Inner));

    public ScriptedNode AddNode(string name)
    {
        lock (inner.Gate)
        {
            _nodes.Add(new ScriptedNode(inner.AddNode(name)));
            return _nodes[^1];
        }
    }

    /// <summary>A process's connection to the daemon of <paramref name="node"/>.</summary>
    public ScriptedClient Connect(ScriptedNode node) => new(this, node);

    /// <summary>The cluster reaches feature level 11: each group starts a generation with its members' fingerprints.</summary>
    public void PublishKeys()
    {
        lock (inner.Gate)
        {
            PublishesKeys = true;
            foreach (ScriptedMember member in Present)
            {
                member.Inner.Self = member.Inner.Self with { KeyFingerprint = member.Options.KeyFingerprint };
            }

            foreach (InMemoryGroup group in inner.Groups.Values)
            {
                group.Restart("the members' keys are published");
            }
        }
    }

    /// <summary>Stops a group without a departure, and starts its next generation.</summary>
    public void Restart(string group, string reason)
    {
        lock (inner.Gate)
        {
            inner.Groups[group].Restart(reason);
        }
    }

    /// <summary>Withdraws the node's lease and stops its groups until <see cref="ProveStopped"/>.</summary>
    public void DeclareDown(ScriptedNode node)
    {
        lock (inner.Gate)
        {
            node.Lease.End();
            MembersOn(node).ForEach(member => member.NoteDeparture(Membership.Protocol.DepartureCause.Fenced));
            inner.Change(node.Inner, NodeLifeState.Down);
        }
    }

    /// <summary>The node is declared down while it runs, and its members are notified.</summary>
    public void EndIncarnation(ScriptedNode node, string reason)
    {
        lock (inner.Gate)
        {
            List<ScriptedMember> members = MembersOn(node);
            DeclareDown(node);
            members.ForEach(member => member.Inner.End(reason));
        }
    }

    public void ProveStopped(ScriptedNode node)
    {
        lock (inner.Gate)
        {
            inner.Change(node.Inner, NodeLifeState.Fenced);
        }
    }

    public List<ScriptedMember> MembersOn(ScriptedNode node) => Read(() => Present.Where(member => member.Node == node).ToList());

    public IReadOnlyList<GroupMember> MembersOf(string group) =>
        Read(() => Present.Where(member => member.Group == group).Select(member => member.Inner.Self).ToArray());

    /// <summary>Asks a member what operators ask.</summary>
    public string Inspect(MemberId member, string question) => Read(() => _joined[member]).Options.Inspect!(question);

    /// <summary>True when the group has so many members, and all have acknowledged its generation.</summary>
    public bool IsReady(string group, int members) =>
        Read(() => inner.Groups.GetValueOrDefault(group) is { Phase: GroupPhase.Ready } found && found.Members.Count == members);

    public bool HasGroup(string group) => Read(() => inner.Groups.ContainsKey(group));

    public string Describe() => Read(() => string.Join("; ", inner.Groups.Values.Select(group =>
        $"{group.Name} {group.Generation} {group.Phase} [{string.Join(' ', group.Members.Select(member => member.Id))}]")));

    public MembershipSnapshot SnapshotAt(ScriptedNode self) => Read(() => inner.SnapshotAt(self.Inner) with
    {
        Nodes = [.. _nodes.Select(node => node.Snapshot)],
        HoldsLease = self.Inner.Lease.IsHeld,
        Groups =
        [
            .. inner.Groups.Values.OrderBy(group => group.Name, StringComparer.Ordinal)
                .Select(group => new GroupSnapshot(group.Name, group.Generation, group.Phase)),
        ],
    });

    /// <exception cref="MembershipException">A daemon would refuse the join.</exception>
    public ScriptedMember Join(ScriptedNode node, GroupJoinOptions options)
    {
        lock (inner.Gate)
        {
            InMemoryMember? own = MembersOn(node).Find(member => member.Group == options.Group)?.Inner;
            if (options.KernelLockSpace is not null && options.Adopts == (own is null))
            {
                throw new MembershipException($"join of {options.Group}: {node.Name} has {(own is null ? "no" : "a")} member");
            }

            if (!options.Adopts && node.IsDraining && node.HasLeftHolders?.Invoke(options.Group) != true)
            {
                throw new MembershipException($"join of {options.Group}: {node.Name} is being drained");
            }

            options = node.SendsKeys ? options : options with { KeyFingerprint = "" };
            InMemoryMember joined = options.Adopts
                ? Adopt(own!, options)
                : inner.Join(node.Inner, PublishesKeys ? options : options with { KeyFingerprint = "" });
            return _joined[joined.Id] = new ScriptedMember(node, joined, options);
        }
    }

    private InMemoryMember Adopt(InMemoryMember former, GroupJoinOptions options)
    {
        InMemoryGroup group = inner.Groups[options.Group];
        InMemoryMember adopted =
            new(group, former.Self with { Endpoint = options.Endpoint, KeyFingerprint = options.KeyFingerprint });
        group.Members[group.Members.IndexOf(former)] = adopted;
        former.End("was adopted");
        group.Restart($"{adopted.Id} is adopted");
        return adopted;
    }

    private T Read<T>(Func<T> read)
    {
        lock (inner.Gate)
        {
            return read();
        }
    }
}
