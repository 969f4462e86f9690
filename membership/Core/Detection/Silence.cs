using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>How long one incarnation has been silent, and its <see cref="SilenceDebt"/>.</summary>
internal sealed class Silence(Incarnation incarnation, SettingsInForce settings, MembershipOptions options)
{
    private const double Thousand = 1000;

    private Term? _tenure;
    private ulong _suspectIndex;
    private TimeSpan _inherited;
    private double _debt;
    private MonotonicTime _countedAt = MonotonicTime.DistantPast;
    private MonotonicTime _endedAt = MonotonicTime.DistantPast;

    public Incarnation Incarnation => incarnation;

    /// <summary>The part of the present silence in which this leader ran and had quorum.</summary>
    public TimeSpan Counted { get; private set; }

    /// <summary>With what former leaders counted during the same suspicion.</summary>
    public TimeSpan Length => _inherited + Counted;

    /// <summary>The greatest tolerance that was in force during the present silence.</summary>
    public TimeSpan Tolerance { get; private set; }

    /// <summary>The silence that would fill the bucket.</summary>
    public TimeSpan Credit => Math.Max(SilenceDebt.Max - _debt, 0) * Tolerance;

    /// <summary>As it was last judged.</summary>
    public SilenceAllowance Allowance { get; set; }

    public SilenceCount ToCount() =>
        new(incarnation, _suspectIndex, (uint)Math.Min(Length.TotalMilliseconds, uint.MaxValue), (uint)(_debt * Thousand))
        {
            KubeletAnswers = Allowance.Kind == AllowanceKind.Kubelet,
        };

    /// <summary>On a follower: takes the leader's count.</summary>
    public void Learn(SilenceCount count, SilenceAllowance allowance, MonotonicTime now)
    {
        (_inherited, Counted) = (TimeSpan.FromMilliseconds(count.SilentMs), TimeSpan.Zero);
        (_suspectIndex, _debt) = (count.SuspectIndex, count.DebtPermille / Thousand);
        (_countedAt, _endedAt) = (now, now);
        (Allowance, Tolerance) = (allowance, settings.Timing.Tolerance);
    }

    /// <summary>On the leader: counts on.</summary>
    /// <param name="node">The node.</param>
    /// <param name="status">This leader's tenure.</param>
    /// <param name="aliveAt">The node's last sign of life in this tenure.</param>
    /// <param name="passed">The time since the last call that counts.</param>
    /// <param name="now">The time.</param>
    /// <returns>The length of the silence that has ended since the last call; null for none.</returns>
    public TimeSpan? Count(
        NodeRecord node, in ReplicatedLogStatus status, MonotonicTime aliveAt, TimeSpan passed, MonotonicTime now)
    {
        if (_tenure != status.Term)
        {
            _tenure = status.Term;
            TakeOver(node, status.LeaderSince);
        }
        else if (Allowance.Kind != AllowanceKind.ColdStart)
        {
            Counted += passed;
        }

        (_countedAt, _suspectIndex) = (now, node.SuspectIndex);
        Tolerance = Tolerance > settings.Timing.Tolerance ? Tolerance : settings.Timing.Tolerance;
        if (aliveAt <= _endedAt)
        {
            return null;
        }

        TimeSpan since = now - aliveAt < passed ? now - aliveAt : passed;
        Counted -= since;
        TimeSpan ended = Length;
        End(aliveAt);
        Counted = since;
        return ended;
    }

    private void TakeOver(NodeRecord node, MonotonicTime electedAt)
    {
        if (node.IsSuspect && node.SuspectIndex == _suspectIndex)
        {
            (_inherited, Counted) = (Length, TimeSpan.Zero);
        }
        else
        {
            // The silence that was last counted ended then, and the time since repays.
            End(_countedAt);
            End(electedAt);
        }
    }

    private void End(MonotonicTime at)
    {
        bool isOwed = SilenceDebt.IsOwed(Length, Allowance.Kind, settings.Timing);
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.TolerateFlapping))
        {
            isOwed = false;
        }

        TimeSpan heard = at - _endedAt;
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.NeverRepayDebt))
        {
            heard = TimeSpan.Zero;
        }

        _debt = SilenceDebt.After(_debt, isOwed ? Length : heard, isOwed, Tolerance);
        (_inherited, Counted, _endedAt, Tolerance) = (TimeSpan.Zero, TimeSpan.Zero, at, settings.Timing.Tolerance);
    }
}
