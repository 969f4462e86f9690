using Cluster.Client;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>
/// A group of an <see cref="InMemoryCluster"/>. It stops at each change of its members, and starts the next generation only when
/// the nodes of all failed members are fenced (S3), unless it accepts an expired lease.
/// </summary>
/// <param name="name">Its name.</param>
/// <param name="gate">The cluster's gate, which the cluster holds in its own calls.</param>
internal sealed class InMemoryGroup(string name, Lock gate)
{
    private readonly List<InMemoryMember> _failed = [];

    // Those of the failed members that the group waits for.
    private readonly List<InMemoryMember> _unfenced = [];
    private readonly HashSet<InMemoryMember> _recovering = [];
    private InMemoryMember[] _started = [];
    private Evidence _evidence;

    public string Name => name;

    public List<InMemoryMember> Members { get; } = [];

    public Generation Generation { get; private set; }

    public GroupPhase Phase => _unfenced.Count > 0 || Members.Count == 0 ? GroupPhase.Stopped
        : _recovering.Count > 0 ? GroupPhase.Starting
        : GroupPhase.Ready;

    /// <exception cref="MembershipException">The members before it require other evidence.</exception>
    public InMemoryMember Join(MemberId id, InMemoryNode node, GroupJoinOptions options)
    {
        if (Members.Count + _unfenced.Count > 0 && options.RequiredEvidence != _evidence)
        {
            throw new MembershipException(
                $"cannot join {name}: it requires {_evidence}, not {options.RequiredEvidence}; give all members the same");
        }

        _evidence = options.RequiredEvidence;
        InMemoryMember joined = new(this, new GroupMember(id, FreeSlot(), node.Id, node.Name, node.Incarnation, options.Endpoint)
        {
            KeyFingerprint = options.KeyFingerprint,
            BootId = options.KernelLockSpace is null ? "" : "boot-1",
        });
        Members.Add(joined);
        Restart($"a member joins on {node.Name}");
        return joined;
    }

    public void Restart(string reason)
    {
        Stop([], reason);
        StartUnlessUnfenced();
    }

    /// <summary>The node was declared down, or fenced.</summary>
    public void OnChanged(InMemoryNode node)
    {
        InMemoryMember[] failed = [.. Members.Where(member => member.Self.Node == node.Id)];
        if (failed.Length > 0)
        {
            Members.RemoveAll(failed.Contains);
            _failed.AddRange(failed);
            _unfenced.AddRange(failed);
            Stop([.. failed.Select(member => member.Id)], $"{node.Name} is down");
        }

        InMemoryMember[] own = [.. _failed.Where(member => member.Self.Node == node.Id)];
        if (node.State == NodeLifeState.Fenced)
        {
            _failed.RemoveAll(own.Contains);
            Array.ForEach(own, member => member.End($"node {node.Name} was fenced"));
        }

        if ((node.State == NodeLifeState.Fenced || _evidence == Evidence.LeaseExpired) && _unfenced.RemoveAll(own.Contains) > 0)
        {
            StartUnlessUnfenced();
        }
    }

    /// <summary>A member of a failed node is cut off: the group does not learn that it leaves.</summary>
    public void Leave(InMemoryMember member)
    {
        lock (gate)
        {
            member.End("this member has left");
            if (Members.Remove(member))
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
            if (generation == Generation && _recovering.Remove(member) && _recovering.Count == 0)
            {
                Notify(new GroupChange.Ready(generation));
            }
        }
    }

    private int FreeSlot()
    {
        HashSet<int> used = [.. Members.Concat(_started).Select(member => member.Self.Slot)];
        return Enumerable.Range(0, used.Count + 1).First(slot => !used.Contains(slot));
    }

    private void Stop(MemberId[] departed, string reason)
    {
        _recovering.Clear();
        Notify(new GroupChange.Stopped(Generation, departed, reason));
    }

    private void StartUnlessUnfenced()
    {
        if (_unfenced.Count > 0 || Members.Count == 0)
        {
            return;
        }

        GroupMember[] departed = [.. _started.Select(each => each.Self).Where(was => !Members.Exists(now => now.Id == was.Id))];
        _started = [.. Members.OrderBy(member => member.Self.Slot)];
        Generation = Generation.Next;
        _recovering.UnionWith(Members);
        Notify(new GroupChange.Started(Generation, [.. _started.Select(member => member.Self)], departed));
    }

    private void Notify(GroupChange change) => Members.ForEach(member => member.Notify(change));
}
