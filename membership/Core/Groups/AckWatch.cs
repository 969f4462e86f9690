using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's watch over groups that wait for acknowledgements while the reports blame no member. One that takes longer than
/// its group allows pays, counted from when the leader first saw the generation.
/// </summary>
/// <remarks>
/// A late member that is expelled stops the group, so of several each has the whole time once more, in the next generation.
/// </remarks>
internal sealed class AckWatch(MemberPenalties penalties, MembershipMutations mutations)
{
    private readonly SortedDictionary<string, Wait> _waits = new(StringComparer.Ordinal);

    public void Reset() => _waits.Clear();

    public void Forget(GroupRecord group) => _waits.Remove(group.Name);

    public void Postpone(GroupRecord group, TimeSpan span)
    {
        if (_waits.TryGetValue(group.Name, out Wait? wait))
        {
            wait.Since += span;
            Array.ForEach([.. wait.LastWaited.Keys], member => wait.LastWaited[member] += span);
        }
    }

    /// <summary>
    /// The reports explain the stall, so the deadline stands still. It begins again only for members that may be held up.
    /// </summary>
    public void Excuse(GroupRecord group, TimeSpan span, MonotonicTime now)
    {
        Postpone(group, span);
        if (_waits.TryGetValue(group.Name, out Wait? wait))
        {
            foreach (GroupMemberRecord member in group.MemberMap.Values)
            {
                if (member.Health is null or { IsHung: true } || GroupBlame.Waits(group, member))
                {
                    wait.LastWaited[member.Member.Id] = now;
                }
            }
        }
    }

    public void Tick(GroupRecord group, MonotonicTime now)
    {
        if (!_waits.TryGetValue(group.Name, out Wait? wait) || wait.Generation != group.Generation)
        {
            _waits[group.Name] = wait = new Wait(group.Generation, now);
        }

        foreach (GroupMemberRecord member in group.MemberMap.Values)
        {
            if (GroupBlame.Waits(group, member))
            {
                wait.LastWaited[member.Member.Id] = now;
            }
        }

        if (now - wait.Since > penalties.DeadlineOf(group) && wait.Turn.TryTake(penalties, now))
        {
            Penalize(group, wait, now);
        }
    }

    /// <summary>What becomes of the members that do not acknowledge, and when; null when there is none.</summary>
    public string? TimeLeft(GroupRecord group, MonotonicTime now)
    {
        if (!_waits.TryGetValue(group.Name, out Wait? wait)
            || wait.Generation != group.Generation
            || group.Phase != GroupPhase.Starting)
        {
            return null;
        }

        bool isFenced = penalties.Fences(group);
        string subject = $"{(isFenced ? "nodes of " : "")}members that have not acknowledged";
        return penalties.Describe(group, now - wait.Since, subject, "are", isFenced);
    }

    /// <summary>A member that has waited for another has the whole time from the end of its wait.</summary>
    private void Penalize(GroupRecord group, Wait wait, MonotonicTime now)
    {
        TimeSpan waited = now - wait.Since;
        TimeSpan deadline = penalties.DeadlineOf(group);
        List<GroupMemberRecord> owing = [.. group.Members.Where(member => member.Acknowledged != group.Generation)];
        List<GroupMemberRecord> late = owing.FindAll(
            member => !wait.LastWaited.TryGetValue(member.Member.Id, out MonotonicTime last) || now - last > deadline);
        if (owing.Exists(member => GroupBlame.Waits(group, member)))
        {
            // One that does not report may be waiting too.
            GroupMemberRecord lastResort = late.Count > 0 ? late[^1] : owing[^1];
            late.RemoveAll(member => !GroupBlame.IsAwaited(group, member));
            if (late.Count == 0 && waited > 2 * deadline)
            {
                // No report names a cause, as when members wait for each other. Only a new generation ends that.
                penalties.Expel(Expulsion(group, lastResort, waited), now);
                return;
            }
        }

        if (Mutants.IsOn(mutations, MembershipMutations.BlameOldestMember))
        {
            late = [.. owing.Take(1)];
        }

        string how = $"did not acknowledge generation {group.Generation.Value} within {(long)waited.TotalMilliseconds} ms";
        foreach (GroupMemberRecord member in late)
        {
            if (penalties.Fences(group))
            {
                string reason = $"member {member.Member.Id.Value} of group {group.Name} {how}";
                penalties.Fence(FenceCause.LateMember, group, member.Member, reason, now);
            }
            else
            {
                penalties.Expel(Expulsion(group, member, waited), now);
            }
        }
    }

    private static GroupExpel Expulsion(GroupRecord group, GroupMemberRecord member, TimeSpan waited) => new()
    {
        Group = group.Name,
        Generation = group.Generation.Value,
        Member = member.Member.Id.Value,
        WaitedMs = (long)waited.TotalMilliseconds,
    };

    private sealed class Wait(Generation generation, MonotonicTime since)
    {
        public Generation Generation => generation;

        public MonotonicTime Since { get; set; } = since;

        public SortedDictionary<MemberId, MonotonicTime> LastWaited { get; } = [];

        public PenaltyTurn Turn { get; } = new();
    }
}
