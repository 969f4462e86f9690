using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Counts how long each link has been reported as broken, and has the leader resolve a cut that outlasts the tolerance. A link
/// is reported 3 to 6.5 s after it breaks, and for less than 3 s after it returns, so a shorter cut costs nothing (L5).
/// </summary>
/// <remarks>
/// Every node counts, from the first report of either end: a cut between the leader and one side ends its tenure, and that
/// side's reports are committed only under the next leader.
/// </remarks>
internal sealed class CutWatch(
    ClusterState state, SettingsInForce settings, MemberPenalties penalties, LeaseGrantor grantor) : IDuty
{
    /// <summary>How long the leader must hear both ends: all reports of a cut are in by then, and stale ones gone.</summary>
    internal static readonly TimeSpan Settling = TimeSpan.FromSeconds(3.5);

    // The members of a large lock space do not test all links, and need this long to find the extent of a cut.
    private static readonly TimeSpan s_survey = TimeSpan.FromSeconds(3.5);

    // Four rounds of probes, which begin when both ends have reported, and a commit.
    private static readonly TimeSpan s_witnessing = TimeSpan.FromSeconds(6);

    // How long a link may still be reported after it has returned.
    private static readonly TimeSpan s_stale = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private SortedDictionary<(uint One, uint Other, bool IsKernel), Age> _ages = [];
    private List<(string Group, MemberId From, MemberId To)> _complaints = [];
    private MonotonicTime _staleUntil = MonotonicTime.DistantPast;
    private MonotonicTime _lookedAt = MonotonicTime.DistantPast;
    private LogIndex _countedAt;
    private PenaltyTurn? _turn;
    private uint[] _losers = [];
    private MonotonicTime? _cutSince;
    private bool _isSurveyed;
    private bool _isCounting;

    public LinkFlaps Flaps => field ??= new LinkFlaps(state);

    bool IDuty.IsIdle => !_isCounting;

    /// <summary>This process was stalled, and may not have applied the newest reports.</summary>
    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _lookedAt = now;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _lookedAt + s_interval || state.FeatureLevel < FeatureLevels.Tolerance)
        {
            return;
        }

        bool isCurrent = host.IsCurrent(now);
        if (_countedAt != state.AppliedIndex && _complaints.Exists(IsWithdrawn))
        {
            _staleUntil = now + s_stale;
        }

        Count(isCurrent ? now - _lookedAt : TimeSpan.Zero, isCurrent && grantor.IsGranting(now));
        _lookedAt = now;
        if (isCurrent)
        {
            Flaps.Look(now);
        }

        _cutSince = _ages.Count > 0 && state.CutLinks.Count > 0 ? _cutSince ?? now : null;
        List<CutLink> due = _ages.Count == 0 ? [] : state.CutLinks.FindAll(IsDue);
        uint[] losers = [.. due.Select(link => link.Loser.Node.Value).Distinct().Order()];
        if (!losers.SequenceEqual(_losers))
        {
            (_losers, _turn) = (losers, null);
        }

        if (due.Count > 0 && (_turn ??= new PenaltyTurn()).TryTake(penalties, now))
        {
            penalties.ResolveCut(losers, now);

            // Nothing milder takes a kernel out of its lock space.
            foreach (CutLink link in due.Where(link => link.Group.IsKernelHeld).DistinctBy(link => link.Loser.Node))
            {
                string reason = $"in lock space {link.Group.KernelLockSpace}, its kernel is cut off from {link.Peer.NodeName}";
                penalties.Fence(FenceCause.Cut, link.Group, link.Loser, reason, now);
            }
        }
    }

    private static (uint One, uint Other, bool IsKernel) KeyOf(GroupRecord group, GroupMember one, GroupMember other) =>
        (Math.Min(one.Node.Value, other.Node.Value), Math.Max(one.Node.Value, other.Node.Value), group.IsKernelHeld);

    private void Count(TimeSpan passed, bool leads)
    {
        if (_ages.Count == 0 && _countedAt == state.AppliedIndex)
        {
            return;
        }

        _countedAt = state.AppliedIndex;
        SortedDictionary<(uint One, uint Other, bool IsKernel), Age> ages = [];
        _complaints = [];
        _isCounting = false;

        // The sides are chosen from the links of all groups, so all wait.
        _isSurveyed = state.Groups.Any(group => group.IsLarge && CutSides.Complaints(group).Any());
        foreach (GroupRecord group in state.Groups)
        {
            foreach ((GroupMemberRecord from, GroupMemberRecord to) in CutSides.Complaints(group))
            {
                _complaints.Add((group.Name, from.Member.Id, to.Member.Id));

                // A node in maintenance may be silent for longer than the tolerance.
                NodeRecord?[] ends = [state.FindNode(from.Member.Node), state.FindNode(to.Member.Node)];
                if (!Array.Exists(ends, node => node is { IsSilentInMaintenance: true }))
                {
                    bool isHeard = leads && Array.TrueForAll(ends, node => node is { IsAwaited: false });
                    (uint, uint, bool) key = KeyOf(group, from.Member, to.Member);
                    Age age = ages[key] = _ages.TryGetValue(key, out Age last)
                        ? new Age(last.Reported + passed, isHeard ? last.Heard + passed : TimeSpan.Zero)
                        : default;
                    _isCounting |= leads && !IsOver(age);
                }
            }
        }

        _ages = ages;
    }

    private bool IsWithdrawn((string Group, MemberId From, MemberId To) complaint) =>
        state.FindGroup(complaint.Group)?.MemberMap is { } members
        && members.ContainsKey(complaint.To)
        && members.GetValueOrDefault(complaint.From)?.Health is { IsHung: false } health
        && !health.Unreachable.Contains(complaint.To.Value);

    private bool IsDue(CutLink link)
    {
        Age age = _ages.GetValueOrDefault(KeyOf(link.Group, link.Loser, link.Peer));
        return IsOver(age) && !AwaitsStaleReports(age) && !AwaitsWitness(link);
    }

    /// <summary>
    /// The reports of a cut that has ended go one by one, and the last ones look like a smaller cut with another losing side
    /// (L3). The wait is bounded, so that a link that keeps failing does not protect a lasting cut.
    /// </summary>
    private bool AwaitsStaleReports(Age age)
    {
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.BelieveRestOfCut))
        {
            return false;
        }

        return _lookedAt < _staleUntil && !IsOver(new Age(age.Reported - s_stale, age.Heard - s_stale));
    }

    /// <summary>Without a third member, only a <see cref="CutWitness"/> can tell which end is broken.</summary>
    private bool AwaitsWitness(CutLink link) =>
        state.FeatureLevel >= FeatureLevels.TestedPaths
        && _lookedAt < _cutSince + s_witnessing
        && link.Group.Members.Count == 2
        && state.Voters.Any(voter => voter != link.Loser.Node && voter != link.Peer.Node)
        && !state.Cuts.Any(cut => cut.Loser == link.Loser.Node.Value);

    private bool IsOver(Age age)
    {
        TimeSpan tolerance = settings.Timing.Tolerance;
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.RushShortCut))
        {
            tolerance = TimeSpan.Zero;
        }

        return age.Reported >= tolerance && age.Heard >= Settling + (_isSurveyed ? s_survey : default);
    }

    /// <param name="Reported">For how long the link has been reported, while this node had quorum.</param>
    /// <param name="Heard">The last part of that time in which this node led, and heard the daemons of both ends.</param>
    private readonly record struct Age(TimeSpan Reported, TimeSpan Heard);
}
