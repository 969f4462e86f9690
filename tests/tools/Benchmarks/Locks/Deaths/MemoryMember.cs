using Cluster.Consensus;
using Cluster.Locks;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Benchmarks.Locks.Deaths;

/// <summary>One member: its core, what has arrived for it, and what its users hold.</summary>
internal sealed class MemoryMember
{
    // By lock number, which the core counts up from 1.
    private readonly List<Use> _uses;

    public MemoryMember(ulong id, int slot, int locks, LockSpaceMutations mutations)
    {
        _uses = new List<Use>(locks);
        Group = new GroupMember(new MemberId(id), slot, new NodeId((uint)id), $"n{id}", new Incarnation(id), $"memory:{id}");
        Core = new LockSpaceCore(new LockSpaceOptions { Self = Group.Id, Mutations = mutations });
    }

    public GroupMember Group { get; }

    public MemberId Id => Group.Id;

    public LockSpaceCore Core { get; }

    public Queue<(MemberId From, LockMessage Message)> Inbox { get; } = new();

    /// <summary>What its users hold, by resource.</summary>
    public IEnumerable<int> Held => _uses.Where(use => use.IsHeld).Select(use => use.Resource);

    public void Asked(LockId id, int resource, LockMode mode)
    {
        while ((ulong)_uses.Count <= id.Number)
        {
            _uses.Add(default);
        }

        _uses[(int)id.Number] = new Use(resource, mode, IsHeld: false);
    }

    public Use Find(LockId id) => _uses[(int)id.Number];

    public void SetHeld(LockId id, bool isHeld) => _uses[(int)id.Number] = _uses[(int)id.Number] with { IsHeld = isHeld };

    /// <summary>A lock of a user.</summary>
    internal readonly record struct Use(int Resource, LockMode Mode, bool IsHeld);
}
