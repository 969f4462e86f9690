using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Commits the suspicions and near misses of one incarnation, during one tenure. Neither a lease nor a verdict waits for these
/// entries. They are proposed one at a time and never forwarded, so the log has them in the order of what happened.
/// </summary>
/// <param name="settings">The settings.</param>
/// <param name="state">The state.</param>
/// <param name="log">The engine.</param>
/// <param name="election">The election that a silent former leader caused. It is reported, though it does not count.</param>
internal sealed class SuspicionReporter(SettingsInForce settings, ClusterState state, DutyLog log, TimeSpan election)
{
    /// <summary>After so many silences in a row, short ones are reported only once in <see cref="s_pace"/>.</summary>
    private const int Burst = 32;

    /// <summary>The lease bounds that a handover takes after its pause: to confirm the cut, try a voter and elect it.</summary>
    private const int HandoverBounds = 4;

    private static readonly TimeSpan s_pace = TimeSpan.FromSeconds(10);
    private readonly Proposal _proposal = new(log);
    private TimeSpan _election = election;
    private MonotonicTime _pacedUntil = MonotonicTime.DistantPast;
    private MonotonicTime _askedAt = MonotonicTime.DistantPast;
    private NearMiss? _nearMiss;
    private bool _isCutLasting;

    /// <summary>
    /// A node that others reach is never declared down for silence. Once neither the tolerance nor a handover has helped it, it
    /// must not be suspect, or its groups would wait without end.
    /// </summary>
    public void WatchCut(Contacts.Contact contact, TimeSpan passed, MonotonicTime now)
    {
        MembershipTiming timing = settings.Timing;
        bool isReached = now - contact.ReachedByOthers <= timing.LeaseBound;
        contact.ReachedIndirectlyFor += isReached ? passed : TimeSpan.Zero;
        _isCutLasting = isReached
            && contact.ReachedIndirectlyFor > timing.Tolerance
            && contact.ReachedIndirectlyFor > HandoverSteward.Pause + (HandoverBounds * timing.LeaseBound);
    }

    /// <summary>A sign of life has ended a silence, which mostly is the time between two renewals.</summary>
    public void Survived(NodeRecord node, TimeSpan length, SilenceAllowance allowance)
    {
        MembershipTiming timing = settings.Timing;
        long silentMs = (long)(length + _election).TotalMilliseconds;
        _election = TimeSpan.Zero;
        bool isNear = length > (timing.Tolerance > TimeSpan.Zero && !node.IsSuspect ? timing.LeaseBound : timing.Lease / 2);
        bool isExpected = node.IsRestarting
            || allowance.Kind is AllowanceKind.Restart or AllowanceKind.Startup or AllowanceKind.Kubelet;
        if (isNear && !isExpected && state.FeatureLevel >= FeatureLevels.Tolerance && silentMs > (_nearMiss?.SilentMs ?? 0))
        {
            TimeSpan? allowed = allowance.Length < timing.LeaseBound ? timing.LeaseBound : allowance.Length;
            long allowedMs = allowed is { } limit ? Math.Max((long)limit.TotalMilliseconds, silentMs) : 0;
            _nearMiss = new NearMiss { SilentMs = silentMs, AllowedMs = allowedMs };
        }
    }

    /// <summary>The node's lease has expired.</summary>
    public void Suspect(NodeRecord node, Silence silence, MonotonicTime now)
    {
        bool isDue = HasBudget(now) || silence.Length > silence.Tolerance / 2;
        bool isAwaited = silence.Tolerance > TimeSpan.Zero || silence.Allowance.Kind == AllowanceKind.Kubelet;
        if (isAwaited && !node.IsSuspect && !_isCutLasting && MayPropose && isDue)
        {
            TimeSpan length = silence.Length > settings.Timing.LeaseBound ? silence.Length : settings.Timing.LeaseBound;
            NodeSuspect suspect = new()
            {
                Node = node.Id.Value,
                Incarnation = node.Incarnation.Value,
                SilentMs = (long)(length + _election).TotalMilliseconds,
            };
            Propose(new Command { NodeSuspect = suspect }, now);
        }
    }

    /// <summary>Ends the suspicion, and records the near miss, if the node has asked for its lease or its cut lasts.</summary>
    public void NoticeReturn(NodeRecord node, Contacts.Contact contact, MonotonicTime now)
    {
        // A report that the node has stopped is void as soon as any member reaches it.
        bool isRefuted = node.IsReportedStopped && now - contact.AliveAt < settings.Timing.Lease / 2;
        if (!MayPropose || !(contact.AskedAt > _askedAt || isRefuted || (node.IsSuspect && _isCutLasting)))
        {
            return;
        }

        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.NeverEndSuspicion))
        {
            return;
        }

        if (node.IsSuspect || (_nearMiss is not null && (HasBudget(now) || IsLongest(_nearMiss, node))))
        {
            _nearMiss?.Cause = contact.Cause;
            NodeReturn back = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value, NearMiss = _nearMiss };
            if (!Propose(new Command { NodeReturn = back }, now))
            {
                return;
            }

            _pacedUntil = HasBudget(now) ? MonotonicTime.Max(_pacedUntil, now) + s_pace : _pacedUntil;
        }

        (_askedAt, _nearMiss, contact.Cause) = (contact.AskedAt, null, SilenceCause.Unknown);
    }

    private bool MayPropose => state.FeatureLevel >= FeatureLevels.Tolerance && state.AppliedIndex >= _proposal.Index;

    private static bool IsLongest(NearMiss miss, NodeRecord node) => node.NearMisses.All(each => each.SilentMs < miss.SilentMs);

    private bool HasBudget(MonotonicTime now) => _pacedUntil < now + (Burst * s_pace);

    private bool Propose(Command command, MonotonicTime now)
    {
        command.RequiredLevel = FeatureLevels.Tolerance;
        return _proposal.TryPropose(command, now);
    }
}
