using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime.Loop;

/// <summary>Runs a <see cref="ClusterNode"/> on a <see cref="CoreLoop"/>.</summary>
internal sealed class NodeLoop : ILoopCore
{
    /// <summary>The answers of many more to one round of heartbeats could overflow a socket that nobody reads while the round is sent.</summary>
    private const int MostNodesOfLightTicks = 32;

    private readonly EffectCarrier _effects;
    private readonly CoreLoop _loop;
    private MembershipTiming _timing;
    private TimeSpan _slack;

    /// <summary>Makes the loop; the thread begins with <see cref="Start"/>.</summary>
    /// <param name="node">The node; touched by no other thread after <see cref="Start"/>.</param>
    /// <param name="inbox">Where inputs come from.</param>
    /// <param name="effects">Carries effects out.</param>
    /// <param name="timing">Ticks come three times a heartbeat interval, and with every other heartbeat while all is calm: most of what an idle daemon costs is being woken. Followed by the cluster's settings as the node learns them.</param>
    /// <param name="stalls">Where stalls are noted.</param>
    /// <param name="stalled">Takes the length of a gap in which the loop was not run.</param>
    /// <param name="failed">Takes the failure of the node; it is not called again after it.</param>
    public NodeLoop(
        ClusterNode node,
        Inbox inbox,
        EffectCarrier effects,
        MembershipTiming timing,
        StallBoard stalls,
        Action<TimeSpan> stalled,
        Action<Exception> failed)
    {
        Node = node;
        _effects = effects;
        _timing = timing;
        _loop = new CoreLoop(this, inbox, TickIntervalOf(timing), timing.StallThreshold, stalls, stalled, failed);
    }

    /// <summary>The node. On the loop's thread only.</summary>
    public ClusterNode Node { get; }

    /// <summary>Runs with each tick, for periodic work that is not worth a wake-up of its own. Must not wait.</summary>
    public Action<MonotonicTime>? Ticked { get; init; }

    /// <summary>Submitted commands by request number. On the loop's thread only.</summary>
    public Dictionary<ulong, SubmitCall> Requests { get; } = [];

    /// <summary>Who waits for reads, by their number. On the loop's thread only.</summary>
    public Dictionary<ulong, BarrierCall> Reads { get; } = [];

    /// <inheritdoc cref="CoreLoop.WorstGap"/>
    public TimeSpan WorstGap => _loop.WorstGap;

    /// <inheritdoc cref="CoreLoop.Beats"/>
    public long Beats => _loop.Beats;

    /// <inheritdoc cref="CoreLoop.Start"/>
    public void Start() => _loop.Start();

    /// <inheritdoc cref="CoreLoop.Halt"/>
    public void Halt(Exception reason) => _loop.Halt(reason);

    /// <inheritdoc cref="CoreLoop.Stop"/>
    public void Stop(Exception reason) => _loop.Stop(reason);

    MonotonicTime ILoopCore.TickDue => Node.Log.TickDue;

    TimeSpan ILoopCore.TickSlack => _slack;

    bool ILoopCore.TicksAreLight => _slack > TimeSpan.Zero && Node.State.Nodes.Count <= MostNodesOfLightTicks;

    void ILoopCore.Tick(MonotonicTime now)
    {
        Node.Tick(now, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        CarryOutNews(now);
        _slack = Node.IsCalm ? SlackOf(_timing) : TimeSpan.Zero;
        Ticked?.Invoke(now);
    }

    void ILoopCore.Persisted(ulong ticket, MonotonicTime now)
    {
        Node.Persisted(ticket, now);
        CarryOutNews(now);
    }

    void ILoopCore.Receive(in RaftMessage message, MonotonicTime now)
    {
        _effects.NoteReceived(message);
        Node.Receive(message, now);
        CarryOutNews(now);
    }

    void ILoopCore.Receive(PeerMessage message, MonotonicTime now)
    {
        Node.Receive(message, now);
        CarryOutNews(now);
    }

    void ILoopCore.Run(LoopCall call, MonotonicTime now)
    {
        ((NodeCall)call).Run(this, now);
        CarryOutNews(now);
    }

    void ILoopCore.EndBatch(MonotonicTime now)
    {
        _effects.CarryOut(this, now);
        if (!ReferenceEquals(_timing, Node.Settings.Timing))
        {
            _timing = Node.Settings.Timing;
            _effects.Retime(_timing);
            _loop.Retime(TickIntervalOf(_timing), _timing.StallThreshold);
        }
    }

    void ILoopCore.Abandon(Exception reason)
    {
        foreach (SubmitCall call in Requests.Values)
        {
            call.Abandon(reason);
        }

        Requests.Clear();
        foreach (BarrierCall call in Reads.Values)
        {
            call.Abandon(reason);
        }

        Reads.Clear();
    }

    private static TimeSpan TickIntervalOf(MembershipTiming timing) => timing.HeartbeatInterval / 3;

    /// <summary>
    /// While all is calm the heartbeats that arrive do for ticks, so the loop sleeps until one is missing; never for so long that it would take its own sleep
    /// for a stall.
    /// </summary>
    private static TimeSpan SlackOf(MembershipTiming timing)
    {
        TimeSpan bound = (timing.StallThreshold / 2) - TickIntervalOf(timing);
        return bound < TimeSpan.Zero ? TimeSpan.Zero : bound < timing.HeartbeatInterval ? bound : timing.HeartbeatInterval;
    }

    /// <summary>
    /// Writes and messages wait for the end of the batch. News are carried out input by input, because the carrier takes those of
    /// one input together: an order of one and its cancellation by the next must not change places.
    /// </summary>
    private void CarryOutNews(MonotonicTime now)
    {
        if (Node.Effects.HasNews)
        {
            _effects.CarryOut(this, now);
        }
    }
}
