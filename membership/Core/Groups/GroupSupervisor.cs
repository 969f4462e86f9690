using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty towards groups that are held up. A member that the reports blame is left to <see cref="BlameWatch"/>; only
/// if there is none do missing acknowledgements count (<see cref="AckWatch"/>). Both go by the leader's clock. A new leader, one
/// that was stalled, and one that could not commit what the members sent, count from zero (L3). So it does for a group
/// with a member whose daemon has restarted: that member could neither hear of a generation nor acknowledge it.
/// </summary>
/// <remarks>
/// While a member's node is suspect, the group's deadlines stand still (L5). They do not begin again, or a node that pauses now
/// and then would keep a hung member in its group for ever. The same holds for a link that keeps failing.
/// </remarks>
internal sealed class GroupSupervisor(
    ClusterState state, LeaseGrantor grantor, MemberPenalties penalties, MembershipMutations mutations) : IDuty
{
    private readonly BlameWatch _blame = new(penalties);
    private readonly AckWatch _acks = new(penalties, mutations);
    private readonly CrashLoopWatch _loops = new(penalties);
    private MonotonicTime _tickedAt;

    bool IDuty.IsIdle => !state.Groups.Any(static group => group.Phase is GroupPhase.Stopped or GroupPhase.Starting);

    void IDuty.TenureBegan() => Reset();

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => Reset();

    private void Reset()
    {
        _blame.Reset();
        _acks.Reset();
        _loops.Reset();
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        TimeSpan elapsed = now - _tickedAt;
        _tickedAt = now;

        // Leases go on while commits do not. A penalty proposed then would take effect once the log advances again, right
        // behind the acknowledgements that it missed.
        bool canCommit = host.Stall is not { CommitsStopped: true };
        if (Mutants.IsOn(mutations, MembershipMutations.CountWhileCommitsStopped))
        {
            canCommit = true;
        }

        bool isCounting = state.FeatureLevel >= FeatureLevels.Membership && grantor.IsGranting(now) && canCommit;
        if (Mutants.IsOn(mutations, MembershipMutations.WaitForLateMembers))
        {
            isCounting = false;
        }

        if (!isCounting)
        {
            Reset();
            return;
        }

        if (state.FeatureLevel >= FeatureLevels.Rules)
        {
            _loops.Tick(state, elapsed, now);
        }

        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.TolerateCrashLoop))
        {
            _loops.Reset();
        }

        foreach (GroupRecord group in state.Groups)
        {
            GroupStall? stall = state.StallOf(group);
            if (Mutants.IsOn(mutations, MembershipMutations.BlameOldestMember))
            {
                stall = null;
            }

            bool isHeldUp = stall is not null || group.Phase == GroupPhase.Starting;
            bool isExcused = isHeldUp && state.RestartingIn(group) is not null;
            if (Mutants.IsOn(state.RestartMutations, RestartMutations.CountDuringRestart))
            {
                isExcused = false;
            }

            if (isExcused)
            {
                _acks.Forget(group);
                _blame.Forget(group);
                continue;
            }

            // A cut is left to CutWatch, and makes no member late.
            if (stall is { IsCut: true })
            {
                _acks.Excuse(group, elapsed, now);
                _blame.Forget(group);
                continue;
            }

            bool standsStill = isHeldUp && state.HasSuspect(group);
            if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.CountWhileSuspect))
            {
                standsStill = false;
            }

            if (standsStill)
            {
                _acks.Postpone(group, elapsed);
                _blame.Postpone(group, elapsed);
                continue;
            }

            // A kernel can't be expelled, and a broken link between two controllers alone is no reason to fence a node (L3).
            if (stall is { Cause: GroupStallCause.Hung }
                || (stall is { Cause: GroupStallCause.Unreachable } && !group.IsKernelHeld))
            {
                _acks.Excuse(group, elapsed, now);
                _blame.Tick(group, stall, now);
                continue;
            }

            _blame.Forget(group);
            if (group.Phase == GroupPhase.Starting)
            {
                _acks.Tick(group, now);
            }
            else
            {
                _acks.Forget(group);
            }
        }
    }

    /// <summary>On the leader: which members pay for holding up a group, and when; null when none does.</summary>
    public string? TimeLeft(GroupRecord group, MonotonicTime now) =>
        state.HasSuspect(group) || state.StallOf(group) is { IsCut: true }
            ? null
            : _blame.TimeLeft(group, now) ?? _acks.TimeLeft(group, now);
}
