using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's part of <see cref="FenceCancellations"/>. It closes a cancelled operation once no order can still take effect.
/// A target that then stays away is fenced like any node that is down, so a cancellation leaves no lock blocked for ever (L2).
/// </summary>
internal sealed class CancelWatch(
    SettingsInForce settings, ClusterState state, DutyLog log, LeaseGrantor grantor, AttemptPlanner planner) : IDuty
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    // For a target that answers: its daemon has to end the lock holders before it can join.
    private static readonly TimeSpan s_timeToJoin = TimeSpan.FromSeconds(90);

    private readonly Proposal _proposal = new(log);
    private SortedDictionary<(ulong Operation, int Attempts), MonotonicTime> _quietSince = [];
    private SortedDictionary<ulong, MonotonicTime> _awaitedSince = [];
    private MonotonicTime _lookAt = MonotonicTime.DistantPast;

    void IDuty.TenureBegan() => Forget();

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => Forget();

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _lookAt || state.FeatureLevel < FeatureLevels.Rules || !grantor.MayGrant(now))
        {
            return;
        }

        _lookAt = now + s_interval;
        CloseSettled(now);
        FenceAbsent(now);
    }

    private void Forget() => (_quietSince, _awaitedSince) = ([], []);

    /// <summary>For how long after its end a failed attempt may still switch something.</summary>
    /// <remarks>The order may have gone out just before the error, so it gets its whole time.</remarks>
    private TimeSpan DoubtOf(FenceAttempt attempt) =>
        attempt.Failure is AttemptFailures.StillOn or AttemptFailures.Unreachable or AttemptFailures.Device
        || AttemptFailures.IsInDoubt(attempt.Failure)
            ? planner.ActionOf(attempt)
            : TimeSpan.Zero;

    private void CloseSettled(MonotonicTime now)
    {
        SortedDictionary<(ulong, int), MonotonicTime> quietSince = [];
        foreach (FenceOperation operation in state.OpenOperations.Where(each => each is { IsCancelled: true, Running: null }))
        {
            (ulong Id, int Attempts) key = (operation.Id.Value, operation.Attempts.Count);
            MonotonicTime since = quietSince[key] = _quietSince.GetValueOrDefault(key, now);
            TimeSpan doubt = operation.Attempts.Select(DoubtOf).DefaultIfEmpty().Max();
            if (now - since >= doubt && _proposal.IsDue(now))
            {
                FenceCancel settled = new() { Operation = key.Id, IsSettled = true, Attempts = (uint)key.Attempts };
                Propose(new() { FenceCancel = settled }, now);
            }
        }

        _quietSince = quietSince;
    }

    private void FenceAbsent(MonotonicTime now)
    {
        SortedDictionary<ulong, MonotonicTime> awaitedSince = [];
        foreach (NodeRecord node in state.Nodes.Where(IsAwaited))
        {
            ulong incarnation = node.Incarnation.Value;
            MonotonicTime since = awaitedSince[incarnation] = _awaitedSince.GetValueOrDefault(incarnation, now);
            TimeSpan silence = now - MonotonicTime.Max(since, node.Id == log.Status.Leader ? now : log.HeardAt(node.Id));
            bool isSilent = silence > settings.Timing.Tolerance + TimingRules.Detection(settings.Timing);
            if ((isSilent || now - since > s_timeToJoin) && _proposal.IsDue(now))
            {
                FenceOpen open = new()
                {
                    Node = node.Id.Value,
                    Incarnation = node.Incarnation.Value,
                    Kind = settings.Fencing.OnDown,
                    Reason = $"its fence was cancelled, but it {(isSilent ? "is silent" : "has not joined again")}",
                    Requester = FenceOperation.ByCluster,
                    Cause = FenceCause.Silence,
                };
                Propose(new() { FenceOpen = open }, now);
            }
        }

        _awaitedSince = awaitedSince;
    }

    private bool IsAwaited(NodeRecord node) =>
        node is { State: NodeLifeState.Down, IsMaintained: false, IsStranded: false }
        && state.OpenOperation(node.Id, node.Incarnation) is null
        && state.Cancellations.IsExpectedBack(node);

    private void Propose(Command command, MonotonicTime now)
    {
        command.RequiredLevel = FeatureLevels.Rules;
        _proposal.Propose(command, now);
    }
}
