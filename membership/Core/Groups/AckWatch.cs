using System.Globalization;
using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <summary>
/// The leader's watch over groups that wait for acknowledgements: a member that takes longer than its group allows is expelled, or its node is fenced.
/// Measured by the leader's clock from when it first saw the generation; a new leader, one that was stalled, and one that could not commit
/// acknowledgements for lack of a quorum count anew (L3).
/// </summary>
/// <remarks>
/// The members' reports decide which member that is (<see cref="GroupBlame"/>); a member that they blame has the same time, in any phase.
/// A late member that is expelled stops the group, so of several each has the whole time once more, in the generation that follows.
/// </remarks>
internal sealed class AckWatch(
    NodeId self, ClusterState state, SettingsInForce settings, DutyLog log, LeaseGrantor grantor, MembershipMutations mutations = MembershipMutations.None)
{
    private static readonly TimeSpan s_proposeAgain = TimeSpan.FromSeconds(5);

    // Reports take some seconds to name a cause; until then a member that waits looks like one that is late.
    private static readonly TimeSpan s_leastWithReports = MemberWatch.HungAfter + TimeSpan.FromSeconds(3);
    private readonly SortedDictionary<string, Wait> _waits = new(StringComparer.Ordinal);

    /// <summary>A new tenure begins, or this process was stalled.</summary>
    public void Reset() => _waits.Clear();

    public void Tick(MonotonicTime now, long wallClockMs)
    {
        if (state.FeatureLevel < FeatureLevels.Membership || !grantor.IsGranting(now) || mutations.HasFlag(MembershipMutations.WaitForLateMembers))
        {
            _waits.Clear();
            return;
        }

        foreach (GroupRecord group in state.Groups)
        {
            GroupStall? stall = group.Stall is { Cause: not GroupStallCause.Holder } found ? found : null;
            if (group.Phase != GroupPhase.Starting && stall is null)
            {
                _waits.Remove(group.Name);
                continue;
            }

            // Joins and leaves of others do not give a blamed member more time.
            MemberId blamed = stall?.Member.Id ?? MemberId.None;
            if (!_waits.TryGetValue(group.Name, out Wait? wait) || wait.Blamed != blamed || (stall is null && wait.Generation != group.Generation))
            {
                // Nor does another member that hangs for a moment.
                SortedDictionary<MemberId, MonotonicTime> hung = wait?.HungSince ?? [];
                MonotonicTime since = stall is { Cause: GroupStallCause.Hung } ? hung.GetValueOrDefault(blamed, now) : now;
                wait = new Wait(group.Generation, blamed, since) { HungSince = hung };
                _waits[group.Name] = wait;
            }

            foreach (GroupMemberRecord member in group.MemberMap.Values)
            {
                if (GroupBlame.Waits(group, member))
                {
                    wait.LastWaited[member.Member.Id] = now;
                }

                if (member.Health is { IsHung: true })
                {
                    wait.HungSince.TryAdd(member.Member.Id, now);
                }
                else
                {
                    wait.HungSince.Remove(member.Member.Id);
                }
            }

            TimeSpan waited = now - wait.Since;
            if (waited > DeadlineOf(group) && now >= wait.ProposeAgainAt)
            {
                wait.ProposeAgainAt = now + s_proposeAgain;
                foreach (Command? command in stall is null ? OfLate(group, wait, now) : [OfBlamed(group, stall)])
                {
                    Propose(command, now, wallClockMs);
                }
            }
        }
    }

    /// <summary>On the leader: what becomes of a group's members that do not acknowledge, and when; null when there is none.</summary>
    public string? TimeLeft(GroupRecord group, MonotonicTime now)
    {
        if (!_waits.TryGetValue(group.Name, out Wait? wait))
        {
            return null;
        }

        GroupStall? stall = group.Stall is { } found && found.Member.Id == wait.Blamed ? found : null;
        if (stall is null && (wait.Generation != group.Generation || group.Phase != GroupPhase.Starting))
        {
            return null;
        }

        TimeSpan left = DeadlineOf(group) - (now - wait.Since);
        string fate = stall is not null ? IsFenced(group, stall) ? $"{stall.Member.NodeName} is fenced" : $"{stall.Member.Id} is expelled"
            : FateIn(group) == LateMember.Fence ? "nodes of members that have not acknowledged are fenced" : "members that have not acknowledged are expelled";
        return left > TimeSpan.Zero
            ? string.Create(CultureInfo.InvariantCulture, $"or until {fate}, in {left.TotalSeconds:0.#} s")
            : $"{fate} now";
    }

    // Never so short that a member of a dead node is taken for a late one: its node is declared down first.
    private TimeSpan DeadlineOf(GroupRecord group)
    {
        TimeSpan given = group.AckDeadline ?? settings.Values.Groups.AckDeadline;
        TimeSpan least = 2 * TimingRules.Detection(settings.Timing);
        if (least < s_leastWithReports && group.Members.Any(member => member.Health is not null))
        {
            least = s_leastWithReports;
        }

        return given > least ? given : least;
    }

    private LateMember FateIn(GroupRecord group) =>
        group.LateMember == LateMember.Unspecified ? settings.Values.Groups.LateMember : group.LateMember;

    // A broken link does not show which of its ends is at fault, so it never costs a node its power.
    private bool IsFenced(GroupRecord group, GroupStall stall) => stall.Cause == GroupStallCause.Hung && FateIn(group) == LateMember.Fence;

    private Command? OfBlamed(GroupRecord group, GroupStall stall) => IsFenced(group, stall)
        ? Fence(group.MemberMap[stall.Member.Id], $"in group {group.Name}, {stall.Detail}")
        : new Command
        {
            RequiredLevel = FeatureLevels.MemberHealth,
            GroupExpel = new GroupExpel { Group = group.Name, Member = stall.Member.Id.Value, IsBlamed = true },
        };

    /// <summary>A member that has waited for another has the whole time from the end of its wait.</summary>
    private List<Command?> OfLate(GroupRecord group, Wait wait, MonotonicTime now)
    {
        TimeSpan waited = now - wait.Since;
        TimeSpan deadline = DeadlineOf(group);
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
                return [Expel(group, lastResort, waited)];
            }
        }

        string how = $"of group {group.Name} did not acknowledge generation {group.Generation} within {(long)waited.TotalMilliseconds} ms";
        return late.ConvertAll(member => FateIn(group) == LateMember.Fence ? Fence(member, $"{member.Member.Id} {how}") : Expel(group, member, waited));
    }

    private void Propose(Command? command, MonotonicTime now, long wallClockMs)
    {
        if (command is not null)
        {
            command.AtUnixMs = wallClockMs;
            command.Proposer = self.Value;
            log.TryPropose(command.ToByteArray(), now, out _);
        }
    }

    private static Command Expel(GroupRecord group, GroupMemberRecord member, TimeSpan waited) => new()
    {
        RequiredLevel = FeatureLevels.Membership,
        GroupExpel = new GroupExpel
        {
            Group = group.Name,
            Generation = group.Generation.Value,
            Member = member.Member.Id.Value,
            WaitedMs = (long)waited.TotalMilliseconds,
        },
    };

    /// <summary>
    /// Refused when it would cost the quorum; asked again then, as another node may have come back. A node in maintenance is left to whoever works on it, and the group waits.
    /// </summary>
    private Command? Fence(GroupMemberRecord member, string reason) =>
        state.OpenOperation(member.Member.Node, member.Member.Incarnation) is not null || state.FindNode(member.Member.Node) is { IsMaintained: true } ? null : new Command
        {
            FenceOpen = new FenceOpen
            {
                Node = member.Member.Node.Value,
                Kind = settings.Fencing.OnDown,
                Reason = reason,
                Requester = FenceOperation.ByCluster,
            },
        };

    private sealed class Wait(Generation generation, MemberId blamed, MonotonicTime since)
    {
        /// <summary>None while the group only waits for acknowledgements.</summary>
        public MemberId Blamed => blamed;

        public required SortedDictionary<MemberId, MonotonicTime> HungSince { get; init; }

        public SortedDictionary<MemberId, MonotonicTime> LastWaited { get; } = [];

        public Generation Generation => generation;

        public MonotonicTime Since => since;

        public MonotonicTime ProposeAgainAt { get; set; } = MonotonicTime.DistantPast;
    }
}
