namespace Cluster.Membership;

/// <summary>
/// Finds the cause of a group's stall in its members' reports (L3). A member that waits for another looks as late as that other,
/// so lateness alone blames no member that reports a wait.
/// </summary>
internal static class GroupBlame
{
    private const int MaxHoldersNamed = 8;

    public static GroupStall? StallOf(GroupRecord group) => Hung(group) ?? Unreachable(group) ?? Held(group);

    /// <summary>Whether a member reports that it waits for a present member.</summary>
    public static bool Waits(GroupRecord group, GroupMemberRecord member) =>
        member.Health is { } health && health.Awaited.Any(awaited => group.MemberMap.ContainsKey(new MemberId(awaited)));

    /// <summary>Whether another member reports that it waits for this one.</summary>
    public static bool IsAwaited(GroupRecord group, GroupMemberRecord member) =>
        group.Members.Any(other => other.Health is { } health && health.Awaited.Contains(member.Member.Id.Value));

    public static string Describe(DepartedMember departed)
    {
        int more = departed.Holders.Count - MaxHoldersNamed;
        string processes = string.Join(", ", departed.Holders.Take(MaxHoldersNamed).Select(id => $"process {id}"));
        return $"{processes}{(more > 0 ? $" and {more} more" : "")} on {departed.Member.NodeName}";
    }

    public static string DescribeCut(GroupMemberRecord member, IEnumerable<string> nodes) =>
        $"{Name(member)} at {member.Member.Endpoint} is cut off from {string.Join(", ", nodes)}";

    // Its own daemon is the witness, so no network fault can be the reason; and it explains every broken link to it.
    private static GroupStall? Hung(GroupRecord group)
    {
        foreach (GroupMemberRecord member in group.MemberMap.Values)
        {
            if (member.Health is { IsHung: true })
            {
                string how = group.IsKernelHeld ? "is hung or has exited; the kernel keeps its locks" : "is hung";
                return new GroupStall(GroupStallCause.Hung, member.Member, $"{Name(member)} {how}");
            }
        }

        return null;
    }

    // One end of each broken link has to go. The member with the most of them is the likeliest cause, and costs the fewest
    // others.
    private static GroupStall? Unreachable(GroupRecord group)
    {
        SortedDictionary<MemberId, SortedSet<MemberId>>? broken = null;
        foreach (GroupMemberRecord member in group.MemberMap.Values)
        {
            foreach (ulong number in member.Health?.Unreachable ?? [])
            {
                MemberId other = new(number);
                if (other != member.Member.Id && group.MemberMap.ContainsKey(other))
                {
                    broken ??= [];
                    Connect(broken, member.Member.Id, other);
                    Connect(broken, other, member.Member.Id);
                }
            }
        }

        if (broken is null)
        {
            return null;
        }

        // A cut makes both ends complain, so one that could and does not is out of order itself. On a tie: one that can't
        // report; otherwise the newest.
        GroupMemberRecord blamed = broken.Keys.Select(id => group.MemberMap[id]).MaxBy(member => (
            member.Health?.Unreachable.Any(other => group.MemberMap.ContainsKey(new MemberId(other))) == false,
            broken[member.Member.Id].Count,
            member.Health is null,
            member.Member.Id.Value))!;
        IEnumerable<GroupMember> others = broken[blamed.Member.Id].Select(id => group.MemberMap[id].Member);
        return new GroupStall(
            GroupStallCause.Unreachable, blamed.Member, DescribeCut(blamed, others.Select(each => each.NodeName)));
    }

    private static GroupStall? Held(GroupRecord group)
    {
        foreach (DepartedMember departed in group.DepartedMap.Values)
        {
            if (!departed.Clean && departed.Holders.Count > 0)
            {
                string detail = $"{Describe(departed)} may still use locks of departed member {departed.Member.Id.Value}";
                return new GroupStall(GroupStallCause.Holder, departed.Member, detail);
            }
        }

        return null;
    }

    private static void Connect(SortedDictionary<MemberId, SortedSet<MemberId>> broken, MemberId from, MemberId to)
    {
        if (!broken.TryGetValue(from, out SortedSet<MemberId>? ends))
        {
            broken.Add(from, ends = []);
        }

        ends.Add(to);
    }

    private static string Name(GroupMemberRecord member) =>
        $"member {member.Member.Id.Value} on {member.Member.NodeName} (process {member.ProcessId})";
}
