using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>Whether there is anything that time alone would have to take further.</content>
public sealed partial class ClusterNode
{
    /// <summary>How many heartbeats ago the leader may have been heard, beyond what is usual: one that is under way, and one that was lost.</summary>
    private const double FreshBeats = 2.5;

    /// <summary>After so long a calm the duties have done what followed from the last change, and have their turn only once in this time.</summary>
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_dutyPause = TimeSpan.FromMilliseconds(10);

    private (MonotonicTime At, Term Term, NodeId Leader) _advanced = (MonotonicTime.DistantPast, default, default);
    private (LogIndex Applied, Term Term, NodeId Leader) _calmAt;
    private MonotonicTime _calmSince;
    private MonotonicTime _restsUntil = MonotonicTime.DistantPast;

    /// <summary>
    /// True when all was well and nothing was under way at the last tick, and nothing has come since: everybody hears everybody, the lease was prolonged a moment ago, nobody is being fenced, no
    /// group waits. Regular ticks may then come as rarely as every other heartbeat, as long as <see cref="IReplicatedLog.TickDue"/> is heeded. With the first tick at which a heartbeat is missing
    /// it is false, so that nothing that follows is found later than with frequent ticks.
    /// </summary>
    public bool IsCalm { get; private set; }

    private (LogIndex Applied, Term Term, NodeId Leader) Position => (State.AppliedIndex, Log.Status.Term, Log.Status.Leader);

    /// <summary>Takes what a message has set going further.</summary>
    /// <param name="isOfTheMoment">
    /// True for heartbeats, their answers, and leases. While all is calm these say only that all stays so: what goes by time has its turn with the next tick. Taking them is most of what an idle
    /// daemon does.
    /// </param>
    /// <param name="now">This machine's clock.</param>
    private void AdvanceAfter(bool isOfTheMoment, MonotonicTime now)
    {
        Drain(now);
        if (isOfTheMoment && IsCalm && _calmAt == Position)
        {
            _holder.Tick(this, now);
        }
        else
        {
            AdvancePaced(now);
        }
    }

    /// <summary>
    /// For inputs whose number grows with the cluster. The duties look at all nodes, so a large cluster leaves them to a later
    /// input or the next tick if they have just run. What is committed is applied at once, and a new leader never waits.
    /// </summary>
    private void AdvancePaced(MonotonicTime now)
    {
        Drain(now);
        if (State.Nodes.Count <= _options.MaxUnpacedNodes
            || now >= _advanced.At + s_dutyPause
            || (Log.Status is var status && (status.Term, status.Leader) != (_advanced.Term, _advanced.Leader)))
        {
            Advance(now);
            return;
        }

        IsCalm = false;
        _holder.Tick(this, now);
        _reads.Finish(State.AppliedIndex, Effects.Reads);
        NoticePeers();
    }

    /// <summary>
    /// A tick in a long calm: for the lease and the detector only. What else goes by time then (the end of a window, another try) does no harm by being late. One of two nodes
    /// never rests so: it keeps a watch of its own over the other.
    /// </summary>
    /// <returns>False when all duties are to have their turn, with this same tick.</returns>
    private bool TickAtRest(MonotonicTime now)
    {
        if (!IsCalm || now >= _restsUntil || _settings.Values.Quorum.TwoNode)
        {
            return false;
        }

        Drain(now);
        if (_calmAt != Position)
        {
            return false;
        }

        _holder.Tick(this, now);
        _detector.Tick(this, now);
        return IsInTouch(now);
    }

    private void TickAllDuties(MonotonicTime now)
    {
        bool wasCalm = IsCalm;
        Advance(now);
        _calmSince = wasCalm && _calmAt == Position ? _calmSince : now;
        _restsUntil = now - _calmSince >= s_rest ? now + s_rest : MonotonicTime.DistantPast;
        _calmAt = Position;
        IsCalm = IsInTouch(now) && Array.TrueForAll(_duties, static duty => duty.IsIdle);
    }

    /// <summary>The part of the calm that time alone can end.</summary>
    private bool IsInTouch(MonotonicTime now)
    {
        MembershipTiming timing = _settings.Timing;
        TimeSpan fresh = FreshBeats * timing.HeartbeatInterval;
        return _isMember
            && LeaseDeadline >= now + timing.Lease - timing.LeaseRenewal - fresh
            && (Log.Status.IsLeader ? _detector.IsAllHeard : now - _dispatcher.LeaderSpokeAt <= fresh)
            && Log.IsAtRest;
    }
}
