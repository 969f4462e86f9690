using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Ends a phase of a recovery. A member passes only when every other has done its part, and when it has all that they had sent it
/// by then, in this generation or an earlier one.
/// <para>
/// In a small lock space each member reports to all others, and links keep order. In a large one it reports only to the oldest
/// member, the coordinator, and only after the others have acknowledged what it sent them. The coordinator lets all pass when it
/// has all reports. It keeps no state beyond the generation, which ends if it fails.
/// </para>
/// </summary>
internal sealed class PhaseBarrier(LockSpaceView view, ReliableChannel channel, RecoveryPeers peers)
{
    // The last message that each peer must acknowledge before this member reports.
    private readonly Dictionary<MemberId, ulong> _undelivered = [];
    private RecoveryPhase _reached;
    private RecoveryPhase _passed;
    private bool _isCoordinated;

    public MemberId Coordinator => view.MemberIds[0];

    public bool Coordinates => _isCoordinated && view.Self == Coordinator;

    public bool Follows => _isCoordinated && view.Self != Coordinator;

    /// <summary>Where this member sends what all must learn. A coordinator relays that before it lets them pass.</summary>
    public MemberId[] Collectors => Follows ? [Coordinator] : Coordinates ? [] : view.Peers;

    public void BeginGeneration()
    {
        _undelivered.Clear();
        (_isCoordinated, _passed) = (false, RecoveryPhase.None);
        channel.AcknowledgeAtOnce(false);
    }

    /// <summary>All members are introduced, so all choose the same.</summary>
    public void Choose()
    {
        _isCoordinated = view.MeshLimit.IsExceeded;
        channel.AcknowledgeAtOnce(Follows);
    }

    /// <summary>This member has sent its part of the phase.</summary>
    public void Reach(RecoveryPhase phase)
    {
        _reached = phase;
        if (Follows)
        {
            NoteUndelivered();
            ReportIfDelivered();
        }
        else if (!_isCoordinated || phase == RecoveryPhase.Directory)
        {
            // The coordinator's first report makes a member leave whose value blocks have another size.
            channel.SendToPeers(peers.OwnPhaseDone(phase));
        }
    }

    public void OnAcknowledged(MemberId peer, ulong sequence)
    {
        if (_undelivered.TryGetValue(peer, out ulong last) && sequence >= last)
        {
            _undelivered.Remove(peer);
            ReportIfDelivered();
        }
    }

    public void OnPassed(MemberId from, LockMessageBody.PhasePassed passed)
    {
        if (Follows && from == Coordinator)
        {
            peers.Record(passed);
            _passed = passed.Phase;
        }
    }

    /// <summary>Each waiting member awaits at least one other, so the reports lead to the cause of a stall (L3).</summary>
    public bool Awaits(MemberId peer) => Follows
        ? _passed < _reached && (_undelivered.Count > 0 ? _undelivered.ContainsKey(peer) : peer == Coordinator)
        : !peers.HasDone(peer, _reached);

    /// <summary>This member awaits no other.</summary>
    public void Pass()
    {
        if (Coordinates)
        {
            channel.SendToPeers(peers.Summarize(_reached));
        }

        if (_reached == RecoveryPhase.Locks)
        {
            channel.AcknowledgeAtOnce(false);
        }
    }

    // What was sent to the coordinator arrives before the report.
    private void NoteUndelivered()
    {
        IEnumerable<PeerLink> links = channel.Active.Where(link => link.Outbox.Count > 0 && link.Peer != Coordinator);
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.ReportBeforeDelivery))
        {
            links = [];
        }

        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.LeaveEarlierMessagesBehind))
        {
            links = links.Where(link => link.Outbox.Last().Generation == view.Generation);
        }

        foreach (PeerLink link in links)
        {
            _undelivered[link.Peer] = link.LastSent;
        }
    }

    private void ReportIfDelivered()
    {
        if (_undelivered.Count == 0)
        {
            channel.Send(Coordinator, peers.OwnPhaseDone(_reached));
        }
    }
}
