using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.LinuxKernel.Tests.Simulation;

/// <summary>A kernel-held group as the client library describes it. The cluster's simulator checks the real one.</summary>
internal sealed class GroupModel(string name, Func<ulong> nextIndex)
{
    private readonly List<GroupMember> _departed = [];
    private readonly HashSet<MemberId> _acknowledged = [];
    private readonly Dictionary<MemberId, Queue<Input>> _followers = [];
    private Generation _generation;
    private bool _isStarted;

    public string Name => name;

    public List<GroupMember> Members { get; } = [];

    public GroupSnapshot Snapshot => new(
        name,
        _generation,
        !_isStarted || Members.Count == 0 ? GroupPhase.Stopped
        : _acknowledged.Count == Members.Count ? GroupPhase.Ready
        : GroupPhase.Starting);

    public GroupMember? MemberOn(uint node) => Members.Find(member => member.Node.Value == node);

    public void Join(ModelMachine machine, bool adopts, Queue<Input> follower)
    {
        GroupMember? member = MemberOn(machine.Node);
        if (adopts != (member is not null) || (!adopts && machine.IsDraining))
        {
            follower.Enqueue(new Input.Refused(name, "the group refuses"));
            return;
        }

        if (member is null)
        {
            string endpoint = $"{machine.Kernel.Address}:{Peer.Port};more";
            member = new GroupMember(
                new MemberId(nextIndex()), 0, new NodeId(machine.Node), $"n{machine.Node}", machine.Incarnation, endpoint);
            Members.Add(member);
        }

        _followers[member.Id] = follower;
        follower.Enqueue(new Input.Joined(name, member.Id));
        Restart([]);
    }

    public void Acknowledge(uint node, Generation generation)
    {
        if (_isStarted && generation == _generation && MemberOn(node) is { } member && _acknowledged.Add(member.Id)
            && _acknowledged.Count == Members.Count)
        {
            _departed.Clear();
            Publish(new GroupChange.Ready(generation));
        }
    }

    public void Leave(uint node, uint value) => Depart(node, DepartureCause.Left, value);

    /// <summary>The node is declared down, which proves nothing.</summary>
    public void Down(uint node) => Depart(node, DepartureCause.Unspecified);

    public void ProveStopped(uint node, DepartureCause cause)
    {
        if (_departed.FindIndex(member => member.Node.Value == node && member.Departure == default) is >= 0 and int at)
        {
            _departed[at] = _departed[at] with { Departure = cause };
            Restart([]);
        }
    }

    /// <summary>The node's controller stops following, as when it has missed events. Its member stays.</summary>
    public void Detach(uint node)
    {
        if (MemberOn(node) is { } member && _followers.Remove(member.Id, out Queue<Input>? follower))
        {
            follower.Enqueue(new Input.Changed(name, new GroupChange.Ended("events were missed")));
        }
    }

    private void Depart(uint node, DepartureCause cause, uint value = 0)
    {
        if (MemberOn(node) is { } member)
        {
            Members.Remove(member);
            _followers.Remove(member.Id);
            _departed.Add(member with { Departure = cause, LeaveValue = value });
            Restart([member.Id]);
        }
    }

    private void Restart(MemberId[] departed)
    {
        Publish(new GroupChange.Stopped(_generation, departed, "the members change"));
        _acknowledged.Clear();
        _isStarted = _departed.TrueForAll(member => member.Departure != default);
        if (_isStarted)
        {
            _generation = _generation.Next;
            Publish(new GroupChange.Started(_generation, [.. Members], [.. _departed]));
        }
    }

    private void Publish(GroupChange change) =>
        Members.ForEach(member => _followers.GetValueOrDefault(member.Id)?.Enqueue(new Input.Changed(name, change)));
}
