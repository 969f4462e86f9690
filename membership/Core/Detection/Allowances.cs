using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Decides on the leader how long each node may be silent, and whether that time is used up. None of it bears on S2: declaring
/// later is always safe. See docs/decisions/0014-the-lease-is-not-the-verdict.md.
/// </summary>
internal sealed class Allowances(
    MembershipOptions options,
    SettingsInForce settings,
    ClusterState state,
    DutyLog log,
    Contacts contacts,
    Assembly assembly,
    KubeletWatch kubelets,
    MonotonicTime processStart)
{
    private MonotonicTime? _quorumSeenAt;
    private MonotonicTime _regainedAt = MonotonicTime.DistantPast;

    /// <summary>A longer time without a leader is a loss of quorum. An election is shorter, even with split votes.</summary>
    public TimeSpan LongestElection => 2 * TimingRules.Detection(settings.Timing);

    /// <summary>Followers watch too: leadership may change again before the latecomers are back.</summary>
    public void WatchQuorum(MonotonicTime leaderSpokeAt, MonotonicTime now)
    {
        MonotonicTime seen = log.Status is { IsLeader: true } status ? status.ConfirmedAt : leaderSpokeAt;
        MonotonicTime before = _quorumSeenAt ?? processStart;
        _regainedAt = seen - before > LongestElection ? now : _regainedAt;
        _quorumSeenAt = MonotonicTime.Max(before, seen);
    }

    public (SilenceAllowance Allowance, bool IsUsedUp) Judge(NodeRecord node, Silence silence, MonotonicTime now)
    {
        (SilenceAllowance allowance, bool isUsedUp) = JudgeDaemon(node, silence, now);
        if (silence.Length > kubelets.AskAfter && allowance.Length is not null)
        {
            kubelets.Ask(node, now);
        }
        else
        {
            kubelets.Forget(node.Id);
        }

        switch (kubelets.VerdictOn(node))
        {
            case KubeletVerdict.Running:
                TimeSpan limit = AbsenceLimit.Of(node.Id, state, settings.Timing);
                return (allowance.Extend(AllowanceKind.Kubelet, limit), isUsedUp && silence.Length > limit);
            case KubeletVerdict.Lost:
                // A grace is for the daemon. Its machine has had the tolerance.
                return (SilenceAllowance.Plain(silence.Tolerance), true);
            case KubeletVerdict.Pending when allowance.Kind != AllowanceKind.Flapping:
                return (allowance, false);
            default:
                return (allowance, isUsedUp);
        }
    }

    private (SilenceAllowance Allowance, bool IsUsedUp) JudgeDaemon(NodeRecord node, Silence silence, MonotonicTime now)
    {
        SilenceAllowance allowance = Replicated(node, silence.Tolerance);
        if (allowance.Kind != AllowanceKind.Fence && AwaitsAssembly(node))
        {
            return (new(AllowanceKind.ColdStart, null), false);
        }

        if (allowance.Kind is AllowanceKind.Fence or AllowanceKind.Stopped || allowance.Length is null)
        {
            return (allowance, allowance.Length is not null);
        }

        (AllowanceKind late, MonotonicTime graceEnd) = GraceOfLatecomer(node);
        if (allowance.Kind == AllowanceKind.Restart)
        {
            graceEnd = MonotonicTime.Max(graceEnd, RestartSeenAt(node, now) + node.RestartGrace);
        }
        else if (graceEnd > log.Status.LeaderSince)
        {
            allowance = allowance.Extend(late, settings.Timing.StartupGrace);
        }

        if (silence.Tolerance <= TimeSpan.Zero)
        {
            return (allowance, now >= graceEnd);
        }

        TimeSpan margin = SilenceAllowance.MarginOf(settings.Timing);
        if (allowance.Kind == AllowanceKind.Tolerance && silence.Credit < silence.Tolerance)
        {
            return (new(AllowanceKind.Flapping, silence.Credit), silence.Length > silence.Credit + margin);
        }

        // Each leader counts from the beginning, since its predecessor may have heard the node at the last moment. Twice the
        // allowance under several leaders is too much even then.
        bool isUsedUp = (now >= graceEnd && silence.Counted > silence.Tolerance + margin)
            || silence.Length > 2 * (allowance.Length + margin);
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.IgnoreTolerance))
        {
            isUsedUp = now >= graceEnd;
        }

        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.CountWithoutQuorum))
        {
            isUsedUp |= now - contacts.HeardAt(node.Id, node.Incarnation) > allowance.Length + margin;
        }

        return (allowance, isUsedUp);
    }

    private SilenceAllowance Replicated(NodeRecord node, TimeSpan tolerance)
    {
        SilenceAllowance allowance = SilenceAllowance.Of(node, state, tolerance);
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.IgnoreGrace) && allowance.Kind == AllowanceKind.Restart)
        {
            allowance = SilenceAllowance.Plain(tolerance);
        }

        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.RushMaintenance) && allowance.Length is null)
        {
            allowance = SilenceAllowance.Plain(tolerance);
        }

        if (Mutants.IsOn(options.RestartMutations, RestartMutations.WaitWithoutLimit) && allowance.Kind == AllowanceKind.Restart)
        {
            allowance = allowance with { Length = null };
        }

        return allowance;
    }

    /// <summary>The end of an incarnation that has a successor, or is confirmed stopped, fences no node.</summary>
    private bool AwaitsAssembly(NodeRecord node) =>
        node is { Successor: null, Confirmation: null }
        && (!(assembly.IsComplete || assembly.IsEverybodyThere) || assembly.IsLeftToAnOperator(node));

    /// <summary>
    /// Machines boot, and the ports of a switch return, each at their own pace. A node that has just joined may still be reading
    /// the log; until it has, it is in no group.
    /// </summary>
    private (AllowanceKind Kind, MonotonicTime End) GraceOfLatecomer(NodeRecord node)
    {
        MonotonicTime regainedAt = node.Id == options.Self ? MonotonicTime.DistantPast : _regainedAt;
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.RushLatecomers))
        {
            regainedAt = MonotonicTime.DistantPast;
        }

        MonotonicTime? spokeAt = contacts.SpokeAt(node.Id, node.Incarnation);
        if (node.Successor is not null || spokeAt >= regainedAt)
        {
            return (default, MonotonicTime.DistantPast);
        }

        MonotonicTime knownSince = MonotonicTime.Max(processStart, contacts.BegunAt(node.Id));
        MonotonicTime end = MonotonicTime.Max(knownSince, regainedAt) + settings.Timing.StartupGrace;
        return (spokeAt is null ? AllowanceKind.Startup : AllowanceKind.RegainedQuorum, end);
    }

    private MonotonicTime RestartSeenAt(NodeRecord node, MonotonicTime now)
    {
        Contacts.Contact contact = contacts.Of(node.Id);
        if (contact.Restart.Index != node.RestartIndex)
        {
            contact.Restart = (node.RestartIndex, now);
        }

        return contact.Restart.SeenAt;
    }
}
