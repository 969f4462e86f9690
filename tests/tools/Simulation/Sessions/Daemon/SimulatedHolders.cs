using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Simulation.Sessions;

/// <summary>The real <see cref="HolderTable{THolder}"/> of one boot's daemons, with its files in memory.</summary>
internal sealed class SimulatedHolders : IHolderStore<SimulatedHolder>
{
    private readonly List<MemberId> _ended = [];
    private readonly Func<int, bool> _hasEnded;
    private readonly HolderMutations _mutations;

    /// <param name="hasEnded">Whether the process with an id has ended.</param>
    /// <param name="mutations">Deliberate faults.</param>
    public SimulatedHolders(Func<int, bool> hasEnded, HolderMutations mutations = default)
    {
        (_hasEnded, _mutations) = (hasEnded, mutations);
        Table = new(this, [], mutations);
    }

    public HolderTable<SimulatedHolder> Table { get; private set; }

    public List<SimulatedHolder> Files { get; } = [];

    /// <summary>The next daemon has only the files.</summary>
    public void Restart() => Table = new(this, [.. Files], _mutations);

    /// <summary>The daemon notices that a member has ended.</summary>
    public void MemberEnded(MemberId member)
    {
        _ended.Add(member);
        Table.MemberEnded(member, Array.FindAll(Table.Of(member), holder => holder.IsIdle));
    }

    public TimeSpan Now => TimeSpan.Zero;

    public int[] Living(MemberId member) => Table.Living(member);

    /// <summary>Carries out a call of a lock server. Returns null, or why it is refused.</summary>
    public string? Handle(SuccessionEffect.Call call)
    {
        SimulatedHolder named = new(call.Name);
        if (call.Kind == HolderCall.Release)
        {
            return Table.TryRelease(named.Member, named.Key, user: 0) ? null : "it is another user's";
        }

        if (_ended.Contains(named.Member) || _hasEnded(named.Name.Process.Id))
        {
            return "the member or the process has ended";
        }

        switch (call.Kind)
        {
            case HolderCall.Evict:
                return Table.TryEvict(named.Member, named.Key, user: 0) ? null : "it is another user's";
            case HolderCall.NameMark:
                if (call.Mark is not SimulatedMark { IsSet: true } mark || Table.Find(named.Member, named.Key) is not { } known)
                {
                    return "the mark can't be used";
                }

                known.Mark = mark;
                return null;
            default:
                return Table.Add(named);
        }
    }

    public bool HasEnded(ProcessKey process) => _hasEnded(process.Id);

    public string? TryWrite(SimulatedHolder holder)
    {
        Files.Add(holder);
        return null;
    }

    public void Delete(SimulatedHolder holder) => Files.Remove(holder);

    public void StartTimeout(SimulatedHolder holder, Func<bool> isLate) =>
        throw new InvalidOperationException("the policy wait has no timeout");
}
