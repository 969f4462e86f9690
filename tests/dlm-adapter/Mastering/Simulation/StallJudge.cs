using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// Knows which members hang and which links are cut, and checks the members' reports: they name only a member that is hung, cut
/// off or held up by such a fault (L3), and they name it in time (L4). All faults of an episode begin together.
/// </summary>
internal sealed class StallJudge(bool isLarge)
{
    // A retransmission and its acknowledgement, or the rest of a recovery, take a few rounds.
    private static readonly TimeSpan CatchUp = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan UnreachableAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan UnreachableWithin = TimeSpan.FromSeconds(5.5);
    private static readonly TimeSpan OtherEndWithin = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan AwaitedAfter = TimeSpan.FromSeconds(2);

    // When each fault ends. A hung member is paired with itself.
    private readonly Dictionary<(MemberId, MemberId), MonotonicTime> _faults = [];
    private readonly Dictionary<(MemberId From, MemberId To), MonotonicTime> _firstReported = [];
    private bool _isPartition;
    private MonotonicTime _began = MonotonicTime.DistantPast;
    private MonotonicTime _startedAt;

    /// <summary>How often a report named an unreachable member.</summary>
    public int Unreachable { get; private set; }

    /// <summary>How often a report awaited a member that was hung or cut off from the reporter.</summary>
    public int AwaitedFaulty { get; private set; }

    /// <summary>How often a report awaited a member that was only held up.</summary>
    public int AwaitedHeldUp { get; private set; }

    public void BeginEpisode(MonotonicTime now)
    {
        _faults.Clear();
        _firstReported.Clear();
        (_began, _isPartition) = (now, false);
    }

    /// <summary>No recovery can have been under way for longer than since <paramref name="now"/>.</summary>
    public void GenerationStarted(MonotonicTime now) => _startedAt = now;

    public void Hang(MemberId member, MonotonicTime until) => _faults[(member, member)] = until;

    public void Cut(MemberId one, MemberId other, MonotonicTime until) => _faults[(one, other)] = _faults[(other, one)] = until;

    public void Partition(IEnumerable<MemberId> side, IEnumerable<MemberId> rest, MonotonicTime until)
    {
        _isPartition = true;
        foreach ((MemberId one, MemberId other) in side.SelectMany(_ => rest, (one, other) => (one, other)))
        {
            Cut(one, other, until);
        }
    }

    public bool IsHung(MemberId member, MonotonicTime now) => now < EndOf(member, member);

    public bool IsCut(MemberId one, MemberId other, MonotonicTime now) => now < EndOf(one, other);

    public void Check(LockSpaceCore reporter, MemberId[] present, MonotonicTime now)
    {
        StalledPeers report = reporter.FindStalledPeers();
        CheckBlame(reporter.Self, report, present, now);

        MonotonicTime awakeSince = MonotonicTime.Max(_began, EndOf(reporter.Self, reporter.Self));
        foreach (MemberId peer in present)
        {
            if (IsBlocked(reporter.Self, peer, now) && !report.Unreachable.Contains(peer)
                && now - awakeSince > UnreachableWithin && (!isLarge || IsDueInLargeSpace(reporter.Self, peer, now)))
            {
                throw new Violation($"L4: {reporter.Self} does not report {peer} as unreachable after {now - awakeSince}");
            }
        }

        // The end of any fault may let the recovery go on to its next phase.
        MonotonicTime stuckSince = _faults.Values.Where(end => end <= now).Append(_startedAt).Max();
        if (reporter.State == LockSpaceState.Recovering && now - stuckSince > AwaitedAfter + CatchUp && report.Awaited.Count == 0)
        {
            throw new Violation($"L4: {reporter.Self} awaits no member, though its recovery is stuck for {now - stuckSince}");
        }
    }

    // A cut of one link may go unnoticed until one end uses it. A monitor that wakes up counts from the end of its pause.
    private bool IsDueInLargeSpace(MemberId reporter, MemberId peer, MonotonicTime now) => _isPartition
        || (IsHung(peer, now)
            ? _faults.Values.All(end => end > now || now - end > UnreachableWithin)
            : _firstReported.TryGetValue((peer, reporter), out MonotonicTime first) && now - first > OtherEndWithin);

    private void CheckBlame(MemberId reporter, StalledPeers report, MemberId[] present, MonotonicTime now)
    {
        MonotonicTime lately = now - CatchUp;
        foreach (MemberId named in report.Unreachable)
        {
            Unreachable++;
            _firstReported.TryAdd((reporter, named), now);
            if (!IsBlocked(reporter, named, lately) || now + CatchUp < _began + UnreachableAfter)
            {
                throw new Violation($"L3: {reporter} reports {named} as unreachable, {now - _began} into the episode");
            }
        }

        foreach (MemberId named in report.Awaited)
        {
            bool isFaulty = IsBlocked(reporter, named, lately);
            bool isHeldUp = !isFaulty && present.Any(third => third != reporter && IsBlocked(named, third, lately));

            // The coordinator waits for both ends of a cut.
            isHeldUp |= !isFaulty && isLarge && named == present.Min() && _faults.Values.Any(end => lately < end);
            AwaitedFaulty += isFaulty ? 1 : 0;
            AwaitedHeldUp += isHeldUp ? 1 : 0;
            if (!(isFaulty || isHeldUp) || now < _began + AwaitedAfter)
            {
                throw new Violation($"L3: {reporter} reports {named} as awaited, {now - _began} into the episode");
            }
        }
    }

    private bool IsBlocked(MemberId from, MemberId to, MonotonicTime at) => from != to && (IsHung(to, at) || IsCut(from, to, at));

    private MonotonicTime EndOf(MemberId one, MemberId other) =>
        _faults.GetValueOrDefault((one, other), MonotonicTime.DistantPast);
}
