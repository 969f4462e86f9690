using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's failure detector. A member is declared down when its lease is over by its own clock for certain, it has been silent as long, and no
/// other member has reached it meanwhile (a broken link to the leader is not a dead node).
/// Until its <see cref="SilenceAllowance"/> is used up too, it is only suspect (L5).
/// </summary>
internal sealed class Detector(
    NodeId self,
    MembershipOptions options,
    SettingsInForce settings,
    ClusterState state,
    DutyLog log,
    Contacts contacts,
    LeaseGrantor grantor,
    FormerLeases former,
    Allowances allowances,
    ShutdownOrder shutdown) : IDuty
{
    private const int LooksPerHeartbeat = 10;

    /// <summary>Applying the verdicts on a whole rack in one step could stall the leader for longer than its election timeout.</summary>
    private const int MaxVerdictsInALook = 32;

    /// <summary>A request for a lease that is late by so many heartbeats is no longer a message that took its time.</summary>
    private const int BeatsOfSilence = 2;

    private readonly NodeMap<Silence> _silences = new();
    private readonly Witnesses _witnesses = new(self, settings, state, contacts);
    private MonotonicTime? _countedUntil;
    private MonotonicTime _lookAgainAt = MonotonicTime.DistantPast;
    private ulong _probe;
    private int _verdicts;

    /// <summary>At the last look: whether this node leads and has just heard everybody who is up.</summary>
    public bool IsAllHeard { get; private set; }

    bool IDuty.IsIdle => !state.Nodes.Any(static node => node.IsSuspect && !node.IsSpared);

    void IDuty.TenureBegan() => contacts.Reset();

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        // Any other incarnation of this node belonged to a daemon that is gone. Nobody else watches it while this node leads.
        Incarnation ownLife = host.Incarnation;
        allowances.WatchQuorum(host.LeaderSpokeAt, now);
        if (!grantor.MayGrant(now))
        {
            IsAllHeard = false;
            _countedUntil = null;
            return;
        }

        if (now < _lookAgainAt)
        {
            return;
        }

        // Not with every message: with a thousand members there are tens of thousands a second, and each look is at all members. Looking later is always safe.
        _lookAgainAt = now + (settings.Timing.HeartbeatInterval / LooksPerHeartbeat);
        TimeSpan passed = now - (_countedUntil ?? now);
        _countedUntil = now;
        _verdicts = 0;
        bool allHeard = true;
        foreach (NodeRecord node in state.Nodes)
        {
            if (Mutants.IsOn(options.Mutations, MembershipMutations.IgnoreOwnFormerLife) && node.Id == self)
            {
                continue;
            }

            if (node.State == NodeLifeState.Up && node.Incarnation != ownLife)
            {
                Watch(node, passed, now, host.Effects.Messages);
                allHeard &= now - contacts.Of(node.Id).LastHeard < settings.Timing.LeaseRenewal + (BeatsOfSilence * settings.Timing.HeartbeatInterval);
            }
            else if (node.IsSuspect)
            {
                // This leader was elected before its return was committed.
                Contacts.Contact own = contacts.Of(self);
                own.Asked(SilenceCause.Unknown, now);
                ReporterOf(node, own).NoticeReturn(node, own, now);
            }
        }

        IsAllHeard = allHeard;
    }

    /// <summary>A member says that it reached a silent node.</summary>
    public void Receive(ProbeAnswer answer, MonotonicTime now)
    {
        if (state.FindNode(answer.Target) is { } node && node.Incarnation == answer.Incarnation)
        {
            Contacts.Contact contact = contacts.Of(node.Id);
            (contact.ReachedByOthers, contact.AliveAt, contact.ReachedBy) = (now, now, answer.From);
        }
    }

    /// <summary>Keeps the leader's count, in case this node succeeds it.</summary>
    public void Receive(ProbeRequest probe, MonotonicTime now)
    {
        if (probe.From == log.Status.Leader && probe.Count is { } count
            && state.FindNode(probe.Target) is { } node && node.Incarnation == count.Incarnation)
        {
            SilenceAllowance allowance = SilenceAllowance.Of(node, state, settings.Timing.Tolerance);
            if (count.KubeletAnswers)
            {
                allowance = allowance.Extend(AllowanceKind.Kubelet, AbsenceLimit.Of(node.Id, state, settings.Timing));
            }

            SilenceOf(node).Learn(count, allowance, now);
        }
    }

    /// <summary>This process was stalled, and that time counts against no other node.</summary>
    void IDuty.Paused(TimeSpan gap, MonotonicTime now)
    {
        contacts.Forgive(now);
        _countedUntil = null;
    }

    /// <inheritdoc cref="ClusterNode.AllowanceOf"/>
    public SilenceAllowance AllowanceOf(NodeRecord node) =>
        node.Id != self && _silences.TryGetValue(node.Id, out Silence? silence) && silence.Incarnation == node.Incarnation
        && (_countedUntil is not null || (node.IsSuspect && silence.Allowance.Kind == AllowanceKind.Kubelet))
            ? silence.Allowance
            : SilenceAllowance.Of(node, state, settings.Timing.Tolerance);

    private void Watch(NodeRecord node, TimeSpan passed, MonotonicTime now, List<PeerMessage> messages)
    {
        Contacts.Contact contact = contacts.Of(node.Id);
        MonotonicTime tenure = log.Status.LeaderSince;
        TimeSpan bound = settings.Timing.LeaseBound;
        if (Mutants.IsOn(options.Mutations, MembershipMutations.IgnoreClockRates))
        {
            bound = settings.Timing.Lease;
        }

        if (Mutants.IsOn(options.Mutations, MembershipMutations.DeclareDownEarly))
        {
            bound = settings.Timing.Lease / 2;
        }

        Silence silence = SilenceOf(node);
        SuspicionReporter reporter = ReporterOf(node, contact);
        if (silence.Count(node, log.Status, contact.AliveAt, passed, now) is { } ended)
        {
            reporter.Survived(node, ended, silence.Allowance);
        }

        (silence.Allowance, bool isUsedUp) = allowances.Judge(node, silence, now);
        MonotonicTime leaseOver = LeaseOver(contact, tenure, bound);
        FenceOperation? wanted = state.OpenOperation(node.Id, node.Incarnation);
        if (wanted is not null)
        {
            // A verdict that followed the end of a cancelled operation in the log would open another one.
            if (now > leaseOver && !wanted.IsCancelled)
            {
                Declare(node, contact, $"to be fenced: {wanted.Reason}", leaseOver, now);
            }

            return;
        }

        reporter.WatchCut(contact, passed, now);
        if (contact.Condemned != node.Incarnation)
        {
            reporter.NoticeReturn(node, contact, now);
        }

        if (silence.Allowance.Kind == AllowanceKind.ColdStart)
        {
            return;
        }

        MonotonicTime heard = MonotonicTime.Max(contact.LastHeard, tenure);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.ForgetPredecessorsLeases))
        {
            heard = contact.LastHeard;
        }

        // After a stall of this process, a silence that it has long observed needs only one more round of probes.
        bool isObserved = silence.Tolerance > TimeSpan.Zero && silence.Counted > 2 * bound;
        if (isObserved || now - heard > settings.Timing.Lease / 2)
        {
            Probe(node, contact, now, messages);
        }

        if (now <= leaseOver || now - heard <= (isObserved ? SilenceAllowance.MarginOf(settings.Timing) : bound))
        {
            return;
        }

        if (isUsedUp && now - contact.ReachedByOthers > settings.Timing.LeaseBound)
        {
            string reason = $"silent for {Unheard(node, now).TotalMilliseconds:0} ms, {Finding(node, silence.Allowance)}";
            Declare(node, contact, reason, leaseOver, now);
        }
        else
        {
            reporter.Suspect(node, silence, now);
        }
    }

    private static string Finding(NodeRecord node, SilenceAllowance allowance) => allowance.Kind switch
    {
        AllowanceKind.Stopped when node.Confirmation is { } confirmation => $"and {confirmation.Who} confirms that it is stopped",
        AllowanceKind.Stopped when node.IsReportedStopped => $"and {node.SignOfDeath}",
        AllowanceKind.Flapping => "and it keeps falling silent",
        AllowanceKind.Kubelet => "though its kubelet answers",
        _ => "no other member reaches it",
    };

    private Silence SilenceOf(NodeRecord node) =>
        _silences.TryGetValue(node.Id, out Silence? silence) && silence.Incarnation == node.Incarnation
            ? silence
            : _silences[node.Id] = new Silence(node.Incarnation, settings, options);

    private SuspicionReporter ReporterOf(NodeRecord node, Contacts.Contact contact)
    {
        if (contact.Reporter is null)
        {
            TimeSpan gap = log.Status.LeaderSince - (contacts.HeardAt(node.Id, node.Incarnation) ?? MonotonicTime.DistantPast);
            bool wasElection = !node.IsSuspect && gap > TimeSpan.Zero && gap < allowances.LongestElection;
            contact.Reporter = new SuspicionReporter(settings, state, log, wasElection ? gap : TimeSpan.Zero);
        }

        return contact.Reporter;
    }

    /// <summary>
    /// When the lease is over for certain. An earlier leader may have granted until this one was elected; this one until its last grant; and while
    /// leases were longer, either may have granted for longer.
    /// </summary>
    private MonotonicTime LeaseOver(Contacts.Contact contact, MonotonicTime tenure, TimeSpan bound)
    {
        MonotonicTime over = MonotonicTime.Max(MonotonicTime.Max(contact.LeaseOver, tenure + bound), former.OverAt);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.ForgetPredecessorsLeases))
        {
            over = MonotonicTime.Max(contact.LeaseOver, former.OverAt);
        }

        if (Mutants.IsOn(options.Mutations, MembershipMutations.DeclareDownEarly | MembershipMutations.ForgetLongerLease | MembershipMutations.IgnoreClockRates))
        {
            over = MonotonicTime.Max(contact.LastGrant, tenure) + bound;
        }

        return over;
    }

    /// <summary>How long nothing was heard of a node, for people; since the election when this process never heard it.</summary>
    private TimeSpan Unheard(NodeRecord node, MonotonicTime now) =>
        now - (contacts.HeardAt(node.Id, node.Incarnation) ?? log.Status.LeaderSince);

    private void Probe(NodeRecord target, Contacts.Contact contact, MonotonicTime now, List<PeerMessage> messages)
    {
        if (Mutants.IsOn(options.Mutations, MembershipMutations.SkipIndirectProbes))
        {
            return;
        }

        if (now < contact.ProbeAgainAt)
        {
            return;
        }

        // Maintenance can last for days.
        Silence silence = SilenceOf(target);
        MembershipTiming timing = settings.Timing;
        contact.ProbeAgainAt = now + (silence.Allowance.Length is null ? timing.Lease / 3 : timing.HeartbeatInterval);
        _probe++;
        SilenceCount? count = state.FeatureLevel >= FeatureLevels.Tolerance ? silence.ToCount() : null;
        foreach (NodeId witness in _witnesses.Next(target.Id, now))
        {
            messages.Add(new ProbeRequest(self, witness, target.Id, _probe) { Count = count });
        }
    }

    /// <summary>
    /// Proposed by the leader itself and never forwarded: the arithmetic above holds for its own tenure only. From here on it grants nothing to this
    /// life; a successor grants nothing before it has applied everything this leader left (<see cref="LeaseGrantor.MayGrant"/>).
    /// </summary>
    private void Declare(NodeRecord node, Contacts.Contact contact, string reason, MonotonicTime leaseOver, MonotonicTime now)
    {
        Proposal verdict = contact.Verdict ??= new Proposal(log);
        if ((contact.Condemned == node.Incarnation && !verdict.IsDue(now)) || ++_verdicts > MaxVerdictsInALook)
        {
            return;
        }

        Command command = new()
        {
            NodeDown = new NodeDown
            {
                Node = node.Id.Value,
                Incarnation = node.Incarnation.Value,
                Reason = reason,
                SilentMs = (long)Unheard(node, now).TotalMilliseconds,
                FenceKind = shutdown.FenceKindFor(node),
                LeaseExpiredMs = settings.Timing.Tolerance > TimeSpan.Zero && state.FeatureLevel >= FeatureLevels.Tolerance
                    ? (uint)Math.Min((now - leaseOver).TotalMilliseconds, uint.MaxValue)
                    : 0,
            },
        };
        if (verdict.TryPropose(command, now))
        {
            // A refused proposal (too much is uncommitted) condemns nobody: a node that speaks again would get no lease, and never be declared down either.
            contact.Condemned = node.Incarnation;
        }
    }
}
