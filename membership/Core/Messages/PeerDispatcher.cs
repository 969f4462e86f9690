using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Passes each message from a peer to the engine or to the duties that it concerns, relays probes, and notes when the leader was
/// last heard. The caller has checked that the message is for this node, and advances the node afterwards.
/// </summary>
internal sealed class PeerDispatcher(
    MembershipOptions options,
    IReplicatedLog log,
    NodeEffects effects,
    Contacts contacts,
    LeaseGrantor grantor,
    LeaseHolder holder,
    Detector detector,
    Listener listener,
    HandoverSteward handovers,
    TwoNodeStandoff standoff,
    PairTurns turns,
    LogStallWatch stalls,
    CatchUpWatch catchUps)
{
    /// <summary>When the last heartbeat arrived whose sender was the leader.</summary>
    public MonotonicTime LeaderSpokeAt { get; private set; } = MonotonicTime.DistantPast;

    /// <summary>Takes a message of the consensus engine.</summary>
    public void Receive(in RaftMessage message, MonotonicTime now)
    {
        if (message.Kind is not (RaftMessageKind.FoundingRequest or RaftMessageKind.FoundingResponse))
        {
            // One of two that has lost its disk only asks, and takes no part: as good as silent.
            standoff.Heard(message.From, now);
        }

        stalls.Observe(message);
        catchUps.Observe(message, now);
        log.Receive(message, now);
        LeaderSpokeAt = message.Kind == RaftMessageKind.Heartbeat && message.From == log.Status.Leader ? now : LeaderSpokeAt;
    }

    /// <summary>Takes a message of the membership core.</summary>
    /// <param name="message">The message.</param>
    /// <param name="incarnation">This node's incarnation; none while it is not a member.</param>
    /// <param name="now">The time.</param>
    public void Receive(MembershipMessage message, Incarnation incarnation, MonotonicTime now)
    {
        if (message is not (TurnRequest or TurnOffer)
            && (message is not Pong { Incarnation.Value: 0 } pong || standoff.NoticeRestart(pong, now)))
        {
            // One of two that has lost its disk answers too when it is asked. A voter that is no member yet is heard by its
            // engine.
            standoff.Heard(message.From, now);
        }

        Dispatch(message, incarnation, now);
    }

    private void Dispatch(MembershipMessage message, Incarnation incarnation, MonotonicTime now)
    {
        switch (message)
        {
            case LeaseRequest request:
                grantor.Receive(request, incarnation, now, effects.Messages);
                break;
            case LeaseGrant grant:
                holder.Receive(grant, incarnation, now);
                if (incarnation != Incarnation.None && grant.Incarnation == incarnation)
                {
                    // It answers this process. One for a former incarnation may have been under way while the whole cluster was
                    // down, and its grantor with it.
                    contacts.MarkHeard(grant.From, grant.GrantorIncarnation, now);
                }

                break;
            case TurnRequest when standoff.IsPastRecall:
                // The answer would not be sent, and yet would bind this node.
                break;
            case TurnRequest request:
                turns.Receive(request, now, effects.Messages);
                break;
            case TurnOffer offer:
                turns.Receive(offer, now, effects.Messages);
                break;
            case ProbeRequest probe:
                detector.Receive(probe, now);
                effects.Messages.Add(new Ping(options.Self, probe.Target, probe.From, probe.Probe));
                break;
            case Ping ping:
                effects.Messages.Add(
                    new Pong(options.Self, ping.From, ping.Origin, ping.Probe, incarnation) { BootId = options.BootId });
                break;
            case Pong pong when pong.Origin == options.Self:
                listener.Receive(pong, now);
                break;
            case Pong pong:
                effects.Messages.Add(new ProbeAnswer(options.Self, pong.Origin, pong.From, pong.Probe, pong.Incarnation));
                break;
            case ProbeAnswer answer:
                detector.Receive(answer, now);
                handovers.Receive(answer, now);
                break;
            default:
                stalls.Receive(message, now, effects.StallMessages);
                break;
        }
    }
}
