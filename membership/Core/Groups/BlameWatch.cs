using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's watch over members that the reports blame (<see cref="GroupBlame"/>), in any phase of their group. One that stays
/// blamed for the group's deadline pays. Joins and leaves of others do not give it more time.
/// </summary>
internal sealed class BlameWatch(MemberPenalties penalties)
{
    private readonly SortedDictionary<string, Wait> _waits = new(StringComparer.Ordinal);

    public void Reset() => _waits.Clear();

    public void Forget(GroupRecord group) => _waits.Remove(group.Name);

    public void Postpone(GroupRecord group, TimeSpan span)
    {
        if (_waits.TryGetValue(group.Name, out Wait? wait))
        {
            wait.Since += span;
            Array.ForEach([.. wait.HungSince.Keys], member => wait.HungSince[member] += span);
        }
    }

    public void Tick(GroupRecord group, GroupStall stall, MonotonicTime now)
    {
        MemberId blamed = stall.Member.Id;
        if (!_waits.TryGetValue(group.Name, out Wait? wait) || wait.Blamed != blamed)
        {
            // Another member that hangs for a moment gives a hung one no more time.
            SortedDictionary<MemberId, MonotonicTime> hung = wait?.HungSince ?? [];
            MonotonicTime since = stall.Cause == GroupStallCause.Hung ? hung.GetValueOrDefault(blamed, now) : now;
            _waits[group.Name] = wait = new Wait(blamed, since, hung);
        }

        foreach (GroupMemberRecord member in group.MemberMap.Values)
        {
            if (member.Health is { IsHung: true })
            {
                wait.HungSince.TryAdd(member.Member.Id, now);
            }
            else
            {
                wait.HungSince.Remove(member.Member.Id);
            }
        }

        if (now - wait.Since <= penalties.DeadlineOf(group) || !wait.Turn.TryTake(penalties, now))
        {
            return;
        }

        if (IsFenced(group, stall))
        {
            penalties.Fence(FenceCause.LateMember, group, stall.Member, $"in group {group.Name}, {stall.Detail}", now);
        }
        else
        {
            penalties.Expel(new GroupExpel { Group = group.Name, Member = blamed.Value, IsBlamed = true }, now);
        }
    }

    /// <summary>What becomes of the blamed member, and when; null when there is none.</summary>
    public string? TimeLeft(GroupRecord group, MonotonicTime now)
    {
        if (!_waits.TryGetValue(group.Name, out Wait? wait) || group.Stall is not { } stall || stall.Member.Id != wait.Blamed)
        {
            return null;
        }

        bool isFenced = IsFenced(group, stall);
        string subject = isFenced ? stall.Member.NodeName : $"member {wait.Blamed.Value}";
        return penalties.Describe(group, now - wait.Since, subject, "is", isFenced);
    }

    // A broken link does not show which of its ends is at fault, so it never costs a node its power.
    private bool IsFenced(GroupRecord group, GroupStall stall) => stall.Cause == GroupStallCause.Hung && penalties.Fences(group);

    private sealed class Wait(MemberId blamed, MonotonicTime since, SortedDictionary<MemberId, MonotonicTime> hungSince)
    {
        public MemberId Blamed => blamed;

        public MonotonicTime Since { get; set; } = since;

        public SortedDictionary<MemberId, MonotonicTime> HungSince => hungSince;

        public PenaltyTurn Turn { get; } = new();
    }
}
