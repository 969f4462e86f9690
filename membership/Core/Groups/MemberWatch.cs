using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Keeps the replicated record of this node's group members equal to what they report, and finds those that have stopped
/// reporting (L4). While all is well it proposes nothing.
/// </summary>
internal sealed class MemberWatch(ClusterState state, MembershipMutations mutations) : IDuty
{
    /// <summary>Five reports: a garbage collection or a busy machine costs no log entry.</summary>
    public static readonly TimeSpan HungAfter = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);
    private readonly List<(LocalMemberReport Report, MonotonicTime At)> _members = [];
    private MonotonicTime _lookAt = MonotonicTime.DistantPast;
    private ulong _request;

    /// <returns>Whether a link has broken or returned, which must not wait for an idle node's next look.</returns>
    public bool Reported(LocalMemberReport report, MonotonicTime now)
    {
        bool isNews = _members.Exists(
            known => known.Report.Member == report.Member && !known.Report.Unreachable.SequenceEqual(report.Unreachable));
        _lookAt = isNews ? now : _lookAt;
        _members.RemoveAll(known => known.Report.Member == report.Member);
        _members.Add((report, now));
        return isNews;
    }

    public bool HasReported(MemberId member, MonotonicTime after) =>
        _members.Exists(known => known.Report.Member == member && known.At > after);

    /// <summary>This process was stalled, and could not read reports. A member that was hung before stays so.</summary>
    void IDuty.Paused(TimeSpan gap, MonotonicTime now)
    {
        for (int i = 0; i < _members.Count; i++)
        {
            if (now - _members[i].At - gap <= HungAfter)
            {
                _members[i] = (_members[i].Report, _members[i].At + gap);
            }
        }
    }

    /// <summary>A request of this node is decided. The next follows at once: a cut changes the reports of all groups.</summary>
    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now)
    {
        if (request == _request)
        {
            (_request, _lookAt) = (0, outcome.Accepted ? MonotonicTime.DistantPast : _lookAt);
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        // While the daemon resumes, the state may be too old to know the members that report.
        if (!host.IsResuming)
        {
            Look(now, host.Submit);
        }
    }

    public void Look(MonotonicTime now, Func<Command, ulong> submit)
    {
        if (_members.Count == 0 || now < _lookAt)
        {
            return;
        }

        _lookAt = now + s_interval;
        for (int i = _members.Count - 1; i >= 0; i--)
        {
            (LocalMemberReport report, MonotonicTime at) = _members[i];
            GroupRecord? group = state.FindGroup(report.Group);
            if (group?.MemberMap.GetValueOrDefault(report.Member) is not { } record)
            {
                _members.RemoveAt(i);
                continue;
            }

            // A kernel's wait counts only for a member that it can't reach: a long recovery is no reason to fence a node (L3).
            MemberHealth? health = !report.Reports ? null
                : now - at > HungAfter ? MemberHealth.Hung
                : !group.IsKernelHeld ? new MemberHealth(false, report.Unreachable, report.Awaited)
                : state.FeatureLevel < FeatureLevels.Tolerance ? MemberHealth.Well
                : new MemberHealth(false, report.Unreachable, [.. report.Awaited.Where(report.Unreachable.Contains)]);
            if (Mutants.IsOn(state.KernelMutations, KernelMutations.WaitForController) && group.IsKernelHeld)
            {
                health = MemberHealth.Well;
            }

            if (Mutants.IsOn(mutations, MembershipMutations.HideStalls) && health is not null)
            {
                health = MemberHealth.Well;
            }

            bool isKnown = MemberHealth.AreSame(health, record.Health)
                && (record.Kind.Length > 0 || report.Kind.Length == 0)
                && (record.TakesInterim || !report.TakesInterim || state.FeatureLevel < FeatureLevels.Tolerance)
                && (record.Member.KeyFingerprint.Length > 0 || report.KeyFingerprint.Length == 0);

            // One at a time, so that an older report never overtakes a newer one.
            if (!isKnown && _request == 0 && state.FeatureLevel >= FeatureLevels.MemberHealth)
            {
                _request = submit(CommandOf(report, health));
            }
        }
    }

    private static Command CommandOf(LocalMemberReport report, MemberHealth? health) => new()
    {
        RequiredLevel = FeatureLevels.MemberHealth,
        GroupReport = new GroupReport
        {
            Group = report.Group,
            Member = report.Member.Value,
            Kind = report.Kind,
            TakesInterim = report.TakesInterim,
            KeyFingerprint = report.KeyFingerprint,
            Reports = health is not null,
            Hung = health is { IsHung: true },
            Unreachable = { health?.Unreachable ?? [] },
            Awaited = { health?.Awaited ?? [] },
        },
    };
}
