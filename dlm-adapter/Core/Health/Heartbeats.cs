using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Tests idle links. In a large lock space a member tests only those to its two neighbours in a ring, which every hung member and
/// every partition breaks. The cluster needs the reports of both ends of all broken links to choose the side that stays. So a
/// member that misses an acknowledgement raises an alarm, and while that lasts all members test all links.
/// </summary>
/// <remarks>The alarm is relayed once: it reaches the other end of a single cut link, and can't keep itself alive.</remarks>
internal sealed class Heartbeats(LockSpaceView view, ReliableChannel channel)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AlarmLasts = TimeSpan.FromSeconds(5);

    // With a tick, these add up to the interval: the reports of a partition come as close together as without the ring.
    private static readonly TimeSpan RingInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AlarmAfter = TimeSpan.FromMilliseconds(750);

    private readonly HashSet<MemberId> _relaying = [];
    private (MemberId Before, MemberId After) _neighbours;
    private MonotonicTime _relaysUntil = MonotonicTime.DistantPast;
    private MonotonicTime _testsAllUntil = MonotonicTime.DistantPast;
    private MonotonicTime _repeatAt;
    private LinkAlarm _alarm = LinkAlarm.None;

    public void BeginGeneration()
    {
        _relaying.RemoveWhere(peer => !view.IsMember(peer));
        if (view.Peers is { Length: > 0 } peers)
        {
            int older = peers.Count(peer => peer < view.Self);
            _neighbours = (peers[(older + peers.Length - 1) % peers.Length], peers[older % peers.Length]);
        }
    }

    public void Receive(MemberId from, LinkAlarm alarm)
    {
        if (alarm != LinkAlarm.Unsupported && view.IsMember(from))
        {
            _relaying.Add(from);
        }

        _testsAllUntil = alarm >= LinkAlarm.Relayed ? view.Now + AlarmLasts : _testsAllUntil;
        _relaysUntil = alarm == LinkAlarm.Raised ? view.Now + AlarmLasts : _relaysUntil;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.IgnoreLinkAlarm))
        {
            _testsAllUntil = _relaysUntil = MonotonicTime.DistantPast;
        }
    }

    /// <param name="watched">The peers that have not departed.</param>
    /// <param name="runningSince">The end of this member's last pause.</param>
    public void Tick(List<MemberId> watched, MonotonicTime runningSince)
    {
        // A departure breaks the ring. Testing all links then also opens them for the recovery, while the node is being fenced.
        bool hasRing = view.Members.Count > view.Options.MaxMeshMembers && view.RelaysAlarms
            && _relaying.Count == view.Peers.Length && watched.Count == view.Peers.Length;
        LinkAlarm alarm = hasRing ? FindAlarm(watched, runningSince) : LinkAlarm.None;
        bool spreads = alarm != LinkAlarm.None && (alarm > _alarm || view.Now >= _repeatAt);
        (_alarm, _repeatAt) = (alarm, spreads ? view.Now + Interval : _repeatAt);
        bool testsAll = !hasRing || view.Now < _testsAllUntil;
        foreach (MemberId peer in watched)
        {
            bool isNeighbour = hasRing && (peer == _neighbours.Before || peer == _neighbours.After);
            if (spreads && !IsSilent(peer, runningSince))
            {
                channel.Send(peer, view.Introduction with { Alarm = alarm });
            }
            else if ((isNeighbour || testsAll)
                && HasLasted(channel.IdleSince(peer), isNeighbour ? RingInterval : Interval, runningSince))
            {
                // Every release acknowledges a repeated introduction in any state, and learns nothing new from it.
                channel.Send(peer, view.Introduction);
            }
        }
    }

    private LinkAlarm FindAlarm(List<MemberId> watched, MonotonicTime runningSince) =>
        watched.Exists(peer => IsSilent(peer, runningSince)) ? LinkAlarm.Raised
        : view.Now < _relaysUntil ? LinkAlarm.Relayed
        : LinkAlarm.None;

    private bool IsSilent(MemberId peer, MonotonicTime runningSince) =>
        HasLasted(channel.SilentSince(peer), AlarmAfter, runningSince);

    private bool HasLasted(MonotonicTime? since, TimeSpan timeout, MonotonicTime runningSince) =>
        since is { } start && view.Now - MonotonicTime.Max(start, runningSince) >= timeout;
}
