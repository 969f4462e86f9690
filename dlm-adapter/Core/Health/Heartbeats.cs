using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Tests idle links. In a large lock space only those to three members, the monitors, are tested all the time.
/// <para>
/// To choose the side of a partition that stays, the cluster needs the reports of both ends of all broken links, and of no other.
/// So a member also tests its links to those that every monitor which it hears has named as silent. If it hears none, it tests
/// all its links. <see cref="CutSurvey"/> handles a cut whose two sides reach the same monitor.
/// </para>
/// </summary>
internal sealed class Heartbeats(LockSpaceView view, ReliableChannel channel)
{
    private const int MonitorCount = 3;

    private static readonly TimeSpan MeshInterval = TimeSpan.FromSeconds(2);

    // With a tick, these add up to the mesh's interval: a partition is reported as soon as in a small lock space.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AlarmAfter = TimeSpan.FromMilliseconds(750);

    // A cut with two sides has been surveyed by then.
    private static readonly TimeSpan SurveyTakes = TimeSpan.FromSeconds(2.5);

    // Alarms that arrive within this time are handled together.
    private static readonly TimeSpan MinCheckGap = TimeSpan.FromMilliseconds(100);

    // Neither has an empty alarm.
    private readonly SortedDictionary<MemberId, LinkAlarm> _received = [];
    private readonly SortedDictionary<MemberId, LinkAlarm> _sent = [];

    private readonly HashSet<MemberId> _unawareOfLoad = [];
    private MemberId[] _watched = [];
    private MemberId[] _monitors = [];
    private MemberId[] _silent = [];
    private MemberId[] _tested = [];
    private MonotonicTime _checkAt = MonotonicTime.DistantPast;
    private MonotonicTime? _surveysSince;
    private bool _isCutLasting;
    private bool _isChanged;

    private bool IsMonitor => _monitors.Contains(view.Self);

    /// <summary>Takes the peers that have not departed, in the order of joining.</summary>
    public void Watch(List<MemberId> peers)
    {
        (_watched, _isChanged) = ([.. peers], true);
        foreach (MemberId gone in _received.Keys.Union(_sent.Keys).Where(peer => !IsWatched(peer)).ToArray())
        {
            _received.Remove(gone);
            _sent.Remove(gone);
        }

        _unawareOfLoad.RemoveWhere(peer => !IsWatched(peer));
    }

    /// <summary>This member has turned busy or idle. In a large lock space a peer learns that once their link is used.</summary>
    public void AnnounceLoad()
    {
        if (view.MeshLimit.IsExceeded)
        {
            _unawareOfLoad.UnionWith(_watched);
        }
        else
        {
            channel.SendToPeers(view.Introduction);
        }
    }

    public void Receive(MemberId from, LinkAlarm? alarm)
    {
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.IgnoreLinkAlarm))
        {
            return;
        }

        if (alarm is not null && IsWatched(from) && TryReplace(_received, from, alarm))
        {
            _isChanged = true;
            view.Arm(MonotonicTime.Max(view.Now, _checkAt));
        }
    }

    /// <param name="runningSince">The end of this member's last pause.</param>
    public void Tick(MonotonicTime runningSince)
    {
        if (_unawareOfLoad.Count > 0)
        {
            MemberId[] inUse = [.. channel.Active.Select(link => link.Peer).Where(_unawareOfLoad.Remove)];
            Array.ForEach(inUse, peer => channel.Send(peer, view.Introduction));
        }

        if (!view.MeshLimit.IsExceeded)
        {
            Test(_watched, MeshInterval, runningSince);
        }
        else if (view.Now < _checkAt)
        {
            view.Arm(_checkAt);
        }
        else
        {
            _checkAt = view.Now + MinCheckGap;
            CheckAlarms(runningSince);
            Test(_tested, Interval, runningSince);
        }
    }

    private static bool TryReplace(SortedDictionary<MemberId, LinkAlarm> alarms, MemberId peer, LinkAlarm alarm)
    {
        if (alarm.IsSameAs(LinkAlarm.None))
        {
            return alarms.Remove(peer);
        }

        bool isNew = !alarms.TryGetValue(peer, out LinkAlarm? known) || !alarm.IsSameAs(known);
        alarms[peer] = alarm;
        return isNew;
    }

    private void CheckAlarms(MonotonicTime runningSince)
    {
        MemberId[] silent =
        [
            .. channel.Active.Where(link => link.Outbox.Count > 0 && HasLasted(link.SilentSince, AlarmAfter, runningSince))
                .Select(link => link.Peer).Where(IsWatched).Order(),
        ];
        bool isCutLasting = HasLasted(_surveysSince, SurveyTakes, runningSince);
        if (_isChanged || isCutLasting != _isCutLasting || !silent.SequenceEqual(_silent))
        {
            (_silent, _isCutLasting, _isChanged) = (silent, isCutLasting, false);
            _monitors = ChooseMonitors();
            _tested = ChooseTested();
            SendAlarms();
        }
    }

    // The oldest member keeps its links open for recoveries. A hash picks the others, so they seldom change or share a rack.
    private MemberId[] ChooseMonitors()
    {
        MemberId[] all = [.. _watched, view.Self];
        MemberId oldest = all.Min();
        return [oldest, .. all.Where(member => member != oldest).OrderBy(Rendezvous.RankOf).Take(MonitorCount - 1)];
    }

    private MemberId[] ChooseTested()
    {
        LinkAlarm[] heard = [.. _monitors.Where(IsHeard).Select(monitor => _received.GetValueOrDefault(monitor, LinkAlarm.None))];
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.WaitForMonitors) && heard.Length == 0)
        {
            heard = [LinkAlarm.None];
        }

        if (IsMonitor || heard.Length == 0)
        {
            return _watched;
        }

        IEnumerable<MemberId> named = heard.Select(alarm => alarm.Silent.AsEnumerable()).Aggregate(Enumerable.Intersect);
        return [.. _monitors.Union(named).Union(heard.SelectMany(alarm => alarm.ToTest)).Where(IsWatched)];
    }

    // A silent peer gets only the latest alarm, once it answers again.
    private void SendAlarms()
    {
        bool isMonitor = IsMonitor;
        Dictionary<MemberId, MemberId[]> plan =
            isMonitor ? CutSurvey.Plan(SilentAmongHeard(), view.MemberIds, _isCutLasting) : [];
        _surveysSince = plan.Count == 0 ? null : _surveysSince ?? view.Now;
        foreach (MemberId peer in (isMonitor ? _watched : [.. _monitors.Union(_sent.Keys)]).Where(IsHeard))
        {
            LinkAlarm alarm = isMonitor || _monitors.Contains(peer)
                ? new(_silent, plan.GetValueOrDefault(peer, []))
                : LinkAlarm.None;
            if (TryReplace(_sent, peer, alarm))
            {
                channel.Send(peer, view.Introduction with { Alarm = alarm });
            }
        }
    }

    private SortedDictionary<MemberId, MemberId[]> SilentAmongHeard()
    {
        SortedDictionary<MemberId, MemberId[]> silent = [];
        HashSet<MemberId> heard = [.. _watched.Except(_silent)];
        foreach ((MemberId peer, LinkAlarm alarm) in _received)
        {
            if (heard.Contains(peer) && Array.FindAll(alarm.Silent, heard.Contains) is { Length: > 0 } missed)
            {
                silent.Add(peer, missed);
            }
        }

        return silent;
    }

    private void Test(MemberId[] peers, TimeSpan interval, MonotonicTime runningSince)
    {
        foreach (MemberId peer in peers)
        {
            if (HasLasted(channel.IdleSince(peer), interval, runningSince))
            {
                // Every release acknowledges a repeated introduction in any state, and learns nothing new from it.
                channel.Send(peer, view.Introduction);
            }
        }
    }

    private bool IsWatched(MemberId peer) => Array.BinarySearch(_watched, peer) >= 0;

    private bool IsHeard(MemberId peer) => Array.BinarySearch(_silent, peer) < 0;

    private bool HasLasted(MonotonicTime? since, TimeSpan timeout, MonotonicTime runningSince) =>
        since is { } start && view.Now - MonotonicTime.Max(start, runningSince) >= timeout;
}
