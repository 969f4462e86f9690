using Cluster.Client;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>
/// A group of an <see cref="InMemoryCluster"/>. It stops at each change of its members, and starts the next generation only when
/// the nodes of all failed members are fenced (S3).
/// </summary>
/// <param name="name">Its name.</param>
/// <param name="gate">The cluster's gate, which the cluster holds in its own calls.</param>
internal sealed class InMemoryGroup(string name, Lock gate)
{
    private readonly List<InMemoryMember> _members = [];
    private readonly List<InMemoryMember> _unfenced = [];
    private readonly HashSet<InMemoryMember> _recovering = [];
    private GroupMember[] _started = [];
    private Generation _generation;
    private Evidence _evidence;

    public string Name => name;

    /// <exception cref="MembershipException">The members before it require other evidence.</exception>
    public InMemoryMember Join(MemberId id, InMemoryNode node, GroupJoinOptions options)
    {
        if (_members.Count + _unfenced.Count > 0 && options.RequiredEvidence != _evidence)
        {
            throw new MembershipException(
                $"cannot join {name}: it requires {_evidence}, not {options.RequiredEvidence}; give all members the same");
        }

        _evidence = options.RequiredEvidence;
        InMemoryMember joined = new(this, new GroupMember(id, FreeSlot(), node.Id, node.Name, node.Incarnation, options.Endpoint)
        {
            KeyFingerprint = options.KeyFingerprint,
        });
        _members.Add(joined);
        Stop([], $"a member joins on {node.Name}");
        StartUnlessUnfenced();
        return joined;
    }

    /// <summary>The node was declared down, or fenced.</summary>
    public void OnChanged(InMemoryNode node)
    {
        InMemoryMember[] failed = [.. _members.Where(member => member.Self.Node == node.Id)];
        if (failed.Length > 0)
        {
            _members.RemoveAll(failed.Contains);
            _unfenced.AddRange(failed);
            Stop([.. failed.Select(member => member.Id)], $"{node.Name} is down");
        }

        InMemoryMember[] own = [.. _unfenced.Where(member => member.Self.Node == node.Id)];
        if (node.State == NodeLifeState.Fenced && own.Length > 0)
        {
            _unfenced.RemoveAll(own.Contains);
            Array.ForEach(own, member => member.End($"node {node.Name} was fenced"));
            StartUnlessUnfenced();
        }
    }

    /// <summary>A member of a failed node is cut off: the group does not learn that it leaves.</summary>
    public void Leave(InMemoryMember member)
    {
        lock (gate)
        {
            member.End("this member has left");
            if (_members.Remove(member))
            {
                Stop([member.Id], $"a member on {member.Self.NodeName} leaves");
                StartUnlessUnfenced();
            }
        }
    }

    public void Acknowledge(InMemoryMember member, Generation generation)
    {
        lock (gate)
        {
            if (generation == _generation && _recovering.Remove(member) && _recovering.Count == 0)
            {
                Notify(new GroupChange.Ready(generation));
            }
        }
    }

    private int FreeSlot()
    {
        HashSet<int> used = [.. _members.Select(member => member.Self).Concat(_started).Select(member => member.Slot)];
        return Enumerable.Range(0, used.Count + 1).First(slot => !used.Contains(slot));
    }

    private void Stop(MemberId[] departed, string reason)
    {
        _recovering.Clear();
        Notify(new GroupChange.Stopped(_generation, departed, reason));
    }

    private void StartUnlessUnfenced()
    {
        if (_unfenced.Count > 0 || _members.Count == 0)
        {
            return;
        }

        GroupMember[] before = _started;
        _started = [.. _members.Select(member => member.Self).OrderBy(member => member.Slot)];
        _generation = _generation.Next;
        _recovering.UnionWith(_members);
        Notify(new GroupChange.Started(_generation, _started, [.. before.Except(_started)]));
    }

    private void Notify(GroupChange change) => _members.ForEach(member => member.Notify(change));
}
