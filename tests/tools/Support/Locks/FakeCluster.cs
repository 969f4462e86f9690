using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Support;

/// <summary>
/// A cluster in memory that keeps the promises the lock managers build on: one order of group changes, no start before every
/// departed member is proven stopped, slots, generations, acknowledgements. Deaths and evidence are the test's to give.
/// </summary>
public sealed class FakeCluster
{
    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, Func<string, string>?> _inspected = [];
    private readonly SortedDictionary<string, FakeGroup> _groups = new(StringComparer.Ordinal);
    private readonly List<FakeNode> _nodes = [];
    private ulong _index;

    /// <summary>False: below feature level 11, where no member has a fingerprint until <see cref="PublishKeys"/>.</summary>
    public bool PublishesKeys { get; set; } = true;

    /// <summary>True: members are asked the admission question, so a joiner must be reachable while it joins.</summary>
    public bool AsksAdmission { get; set; }

    /// <summary>The cluster reaches feature level 11: each group starts a generation with its members' fingerprints.</summary>
    public void PublishKeys()
    {
        lock (_gate)
        {
            PublishesKeys = true;
            foreach (FakeGroup group in _groups.Values)
            {
                group.Members.ForEach(member => member.Self = member.Self with { KeyFingerprint = member.KeyFingerprint });
                group.Stop([], "the members' keys are published");
                group.TryStart();
            }
        }
    }

    /// <summary>The present members of a group.</summary>
    public IReadOnlyList<GroupMember> MembersOf(string group)
    {
        lock (_gate)
        {
            return [.. _groups.GetValueOrDefault(group)?.Members.Select(member => member.Self) ?? []];
        }
    }

    /// <summary>A new node, up, with a lease of an hour.</summary>
    public FakeNode AddNode(string name)
    {
        lock (_gate)
        {
            FakeNode node = new(new NodeId((uint)_nodes.Count + 1), name, new Incarnation(++_index));
            _nodes.Add(node);
            return node;
        }
    }

    /// <summary>A process's connection from <paramref name="node"/>.</summary>
    public FakeClient Connect(FakeNode node) => new(this, node);

    /// <summary>All members that ever joined a group, in that order.</summary>
    public IReadOnlyList<MemberId> Joined
    {
        get
        {
            lock (_gate)
            {
                return [.. _inspected.Keys.Order()];
            }
        }
    }

    /// <summary>Asks a member what operators ask.</summary>
    public string Inspect(MemberId member, string question)
    {
        Func<string, string>? inspect;
        lock (_gate)
        {
            inspect = _inspected[member];
        }

        return inspect!(question);
    }

    /// <summary>
    /// The node is declared down: its lease is over, groups it was in stop, and start only after <see cref="ProveStopped"/>. Its
    /// own processes hear nothing any more (they are dead or cut off).
    /// </summary>
    public void DeclareDown(FakeNode node)
    {
        lock (_gate)
        {
            node.State = NodeLifeState.Down;
            node.Lease.End();
            foreach (FakeGroup group in _groups.Values)
            {
                foreach (FakeMembership member in group.Members.Where(m => m.Node == node).ToList())
                {
                    group.Remove(member, clean: false, $"{node.Name} is down");
                }
            }
        }
    }

    /// <summary>The evidence that <paramref name="node"/> is stopped.</summary>
    public void ProveStopped(FakeNode node)
    {
        lock (_gate)
        {
            node.State = NodeLifeState.Fenced;
            foreach (FakeGroup group in _groups.Values)
            {
                group.Prove(node);
            }
        }
    }

    /// <summary>
    /// The node learns that its incarnation is over (it was declared down while it lived on): its members' stays end.
    /// </summary>
    public void EndIncarnation(FakeNode node, string reason)
    {
        lock (_gate)
        {
            node.State = NodeLifeState.Down;
            node.Lease.End();
            foreach (FakeGroup group in _groups.Values)
            {
                foreach (FakeMembership member in group.Members.Where(m => m.Node == node).ToList())
                {
                    group.Remove(member, clean: false, reason);
                    member.Deliver(new GroupChange.Ended(reason));
                }
            }
        }
    }

    /// <summary>Stops a group without a departure (quorum lost), until <see cref="Restart"/>.</summary>
    public void Stop(string group, string reason)
    {
        lock (_gate)
        {
            _groups[group].Stop([], reason);
        }
    }

    /// <summary>Starts a group that <see cref="Stop"/> stopped.</summary>
    public void Restart(string group)
    {
        lock (_gate)
        {
            _groups[group].TryStart();
        }
    }

    /// <summary>
    /// True when all members of <paramref name="group"/> have acknowledged its generation and there are so many.
    /// </summary>
    public bool IsReady(string group, int members)
    {
        lock (_gate)
        {
            return _groups.TryGetValue(group, out FakeGroup? found) && found.Ready && found.Members.Count == members;
        }
    }

    /// <summary>Whether anybody ever joined a group of that name.</summary>
    public bool HasGroup(string group)
    {
        lock (_gate)
        {
            return _groups.ContainsKey(group);
        }
    }

    /// <summary>For messages of failed waits.</summary>
    public string Describe()
    {
        lock (_gate)
        {
            return string.Join("; ", _groups.Values);
        }
    }

    internal MembershipSnapshot Snapshot(FakeNode self)
    {
        lock (_gate)
        {
            return new MembershipSnapshot(
                EventPosition.AfterIndex(_index),
                new Epoch(_index),
                self.Id,
                [.. _nodes.Select(n => new NodeSnapshot(n.Id, n.Name, n.Incarnation, n.State)
                {
                    IsDraining = n.IsDraining,
                    Addresses = n.Addresses,
                })])
            {
                Groups = [.. _groups.Select(each => new GroupSnapshot(each.Key, each.Value.Generation, each.Value.Phase))],
            };
        }
    }

    /// <exception cref="MembershipException">A member objects.</exception>
    internal async Task AskAdmissionAsync(GroupJoinOptions options)
    {
        if (AsksAdmission && !options.Adopts && options.Admission is { } question)
        {
            string[] answers = await Task.WhenAll(MembersOf(options.Group).Select(m => Task.Run(() => Inspect(m.Id, question))));
            if (Array.Find(answers, answer => answer.Length > 0) is { } objection)
            {
                throw new MembershipException($"join of {options.Group}: {objection}");
            }
        }
    }

    internal FakeMembership Join(FakeNode node, GroupJoinOptions options)
    {
        lock (_gate)
        {
            if (node.State != NodeLifeState.Up)
            {
                throw new MembershipException($"join of {options.Group}: node {node.Name} is {node.State}, not a member");
            }

            FakeMembership? own = _groups.GetValueOrDefault(options.Group)?.Members.Find(m => m.Node == node);
            if (options.KernelLockSpace is not null && options.Adopts == (own is null))
            {
                throw new MembershipException($"join of {options.Group}: {node.Name} has {(own is null ? "no" : "a")} member");
            }

            if (options.Adopts)
            {
                GroupMember taken = own!.Self with { Endpoint = options.Endpoint, KeyFingerprint = options.KeyFingerprint };
                FakeMembership adopted = new(this, node, taken, options.Group) { KernelLockSpace = own.KernelLockSpace };
                _inspected[taken.Id] = options.Inspect;
                _groups[options.Group].Adopt(own, adopted);
                return adopted;
            }

            if (node.IsDraining && node.HasLeftHolders?.Invoke(options.Group) != true)
            {
                throw new MembershipException($"join of {options.Group}: {node.Name} is being drained");
            }

            if (!_groups.TryGetValue(options.Group, out FakeGroup? group))
            {
                _groups.Add(options.Group, group = new FakeGroup(options.Group));
            }

            string key = node.SendsKeys ? options.KeyFingerprint : "";
            MemberId id = new(++_index);
            GroupMember self = new(id, group.FreeSlot(), node.Id, node.Name, node.Incarnation, options.Endpoint)
            {
                KeyFingerprint = PublishesKeys ? key : "",
                BootId = options.KernelLockSpace is null ? "" : node.BootId,
            };
            FakeMembership member = new(this, node, self, options.Group)
            {
                KeyFingerprint = key,
                KernelLockSpace = options.KernelLockSpace,
            };
            _inspected[self.Id] = options.Inspect;
            group.Add(member);
            return member;
        }
    }

    internal IReadOnlyList<KernelGroup> KernelGroupsOf(FakeNode node)
    {
        lock (_gate)
        {
            return
            [
                .. _groups.Values.SelectMany(group => group.Members).Where(m => m.Node == node && m.KernelLockSpace is not null)
                    .Select(m => new KernelGroup(m.Group, m.KernelLockSpace!, m.Id)),
            ];
        }
    }

    internal void Leave(FakeMembership member, uint leaveValue)
    {
        lock (_gate)
        {
            if (member.Node.State == NodeLifeState.Up && _groups[member.Group].Members.Contains(member))
            {
                _groups[member.Group].Remove(member, clean: true, $"{member.Id} leaves", leaveValue);
            }

            member.Deliver(new GroupChange.Ended("left"));
        }
    }

    internal void Acknowledge(FakeMembership member, Generation generation)
    {
        lock (_gate)
        {
            _groups[member.Group].Acknowledge(member, generation);
        }
    }
}
