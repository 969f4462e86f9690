using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>What members report after each phase of a recovery, and which masters have therefore kept their locks.</summary>
internal sealed class RecoveryPeers(LockSpaceView view)
{
    private readonly SortedDictionary<MemberId, Progress> _peers = [];

    // The generation since which this member has not dropped what it masters.
    private Generation _masteringSince;

    /// <summary>No peer has done a phase of the new generation. Returns the peers that this member has not met before.</summary>
    public List<MemberId> BeginGeneration()
    {
        foreach (MemberId departed in _peers.Keys.Where(peer => !view.IsMember(peer)).ToArray())
        {
            _peers.Remove(departed);
        }

        List<MemberId> newcomers = [];
        foreach (MemberId peer in view.Peers)
        {
            if (_peers.TryGetValue(peer, out Progress? known))
            {
                known.Done = RecoveryPhase.None;
            }
            else
            {
                _peers.Add(peer, new Progress());
                newcomers.Add(peer);
            }
        }

        return newcomers;
    }

    /// <summary>This member masters nothing that was granted up to the current generation.</summary>
    public void NoteOwnLocksDropped() => _masteringSince = view.Generation.Next;

    /// <summary>This member masters nothing that was granted before the current generation.</summary>
    public void NoteEarlierLocksDropped() => _masteringSince = view.Generation;

    public LockMessageBody.PhaseDone OwnPhaseDone(RecoveryPhase phase) =>
        new(phase, view.LastCompleted, _masteringSince, view.Options.ValueBlockSize) { Needs = view.Abilities.OwnNeeds };

    /// <summary>False when the peer's value blocks have another size: then its phase does not count as done.</summary>
    public bool TryRecord(MemberId peer, LockMessageBody.PhaseDone done)
    {
        Progress progress = _peers[peer];
        progress.ValueBlockSize = done.ValueBlockSize;
        if (done.ValueBlockSize != view.Options.ValueBlockSize)
        {
            return false;
        }

        view.Abilities.LearnNeeds(done.Needs);
        progress.Done = done.Phase;
        progress.LastCompleted = done.LastCompleted;
        progress.MasteringSince = done.MasteringSince;
        return true;
    }

    /// <summary>As coordinator: what all members have reported. Most have reported the same.</summary>
    public LockMessageBody.PhasePassed Summarize(RecoveryPhase phase)
    {
        (MemberId Member, MasterHistory History)[] all =
        [
            (view.Self, new(view.LastCompleted, _masteringSince)),
            .. _peers.Select(peer => (peer.Key, new MasterHistory(peer.Value.LastCompleted, peer.Value.MasteringSince))),
        ];
        MasterHistory common = all.GroupBy(each => each.History).MaxBy(same => same.Count())!.Key;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.OmitExceptions))
        {
            all = [];
        }

        return new(phase, common, Array.FindAll(all, each => each.History != common));
    }

    public void Record(LockMessageBody.PhasePassed summary)
    {
        foreach (Progress progress in _peers.Values)
        {
            (progress.LastCompleted, progress.MasteringSince) = summary.Common;
        }

        foreach ((MemberId member, MasterHistory history) in summary.Exceptions)
        {
            if (_peers.TryGetValue(member, out Progress? progress))
            {
                (progress.LastCompleted, progress.MasteringSince) = history;
            }
        }
    }

    /// <summary>Never for a peer that lacks an ability which is in use: it has to leave.</summary>
    public bool HasDone(MemberId peer, RecoveryPhase phase) =>
        _peers[peer].Done >= phase && view.Abilities.MissingIn(peer) == Abilities.None;

    /// <summary>Whether the member has never completed a recovery, so that all it claims was replayed by its users.</summary>
    public bool IsNewcomer(MemberId member) =>
        (_peers.TryGetValue(member, out Progress? peer) ? peer.LastCompleted : view.LastCompleted) == Generation.Zero;

    /// <summary>
    /// Whether the member goes on with the trees and the directory share that it had in the generation before this one. False
    /// for a peer until it has reported phase 1.
    /// </summary>
    public bool Continues(MemberId member)
    {
        Generation completed = _peers.TryGetValue(member, out Progress? peer) ? peer.LastCompleted : view.LastCompleted;
        return completed != Generation.Zero
            && completed.Next == view.Generation
            && view.Abilities.Has(member, Abilities.Continuity);
    }

    /// <summary>The size of the peer's value blocks, if it is known to differ from this member's.</summary>
    public int? OtherValueBlockSize(MemberId peer) =>
        _peers[peer].ValueBlockSize is var size && size != 0 && size != view.Options.ValueBlockSize ? size : null;

    /// <summary>True when the master is in order and has what it granted, or adopted, in that generation.</summary>
    public bool HasKeptLocks(MemberId master, Generation granted)
    {
        bool serves = view.Policy == MasteringPolicy.Directory || master == view.Server;
        Generation completed = view.LastCompleted;
        Generation since = _masteringSince;
        if (_peers.TryGetValue(master, out Progress? peer))
        {
            completed = peer.LastCompleted;
            since = peer.MasteringSince;
        }

        return view.IsMember(master) && serves && since <= granted && granted <= completed;
    }

    private sealed class Progress
    {
        public RecoveryPhase Done;
        public Generation LastCompleted;
        public Generation MasteringSince;

        /// <summary>0 until the peer has reported it.</summary>
        public int ValueBlockSize;
    }
}
