using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// What happens between a start and granting. Two phases, each ended by a <see cref="PhaseBarrier"/>. Members that have not met
/// yet introduce themselves before: the shares of the directory depend on all weights.
/// <para>
/// Phase 1: masters tell the new directory what they master. With it, each says which generation it completed last, and since
/// when it has not thrown away what it masters. A master that had begun to adopt resources in a pass that was broken off has
/// thrown those away; a master that completed a pass keeps them, even if others saw that pass broken off: it has heard from
/// everybody that everything was sent.
/// </para>
/// <para>
/// Phase 2: holders look at their locks. The master of a lock is in order when it is still a member (and, with <see
/// cref="MasteringPolicy.LowestSlot"/>, the server), has completed the generation in which it last granted or adopted here, and
/// has not thrown away its locks since. All holders of a resource come to the same answer, because they all have heard the same
/// from that master. Locks without a master go to the directory member of their resource (or the server), which masters it from
/// now on. A request that is not granted holds nothing, so nothing of it has to be rebuilt: it is asked again when the
/// recovery is over, of the same member if that lives (<see cref="LocalLock.SentTo"/>).
/// </para>
/// <para>
/// A member that keeps its directory (<see cref="ResourceDirectory.IsKept"/>) does nothing in phase 1 that takes long. It purges
/// and reports its trees in phase 2, when it knows which entries the others lack, and <see cref="EarlyService"/> goes on.
/// </para>
/// </summary>
internal sealed class LockSpaceRecovery(
    LockSpaceView view,
    LockTable table,
    ReliableChannel channel,
    ResourceDirectory directory,
    ResourceMaster master,
    OperationSender sender,
    RecoveryPeers peers,
    UnsettledTrees unsettled,
    Remastering remastering,
    EarlyService early,
    UnfencedLocks unfenced,
    Witness witness)
{
    private readonly PhaseBarrier _barrier = new(view, channel, peers);
    private readonly MasteredTrees _trees = new(view, table, channel, directory);

    // What is left of this member's part of the phase, or of its adoptions after the last one.
    private IEnumerator<int>? _part;

    // What a coordinator has yet to relay before it ends phase 1.
    private IEnumerator<int>? _relay;
    private bool _isTestifying;
    private RecoveryPhase _phase;
    private MonotonicTime _phaseSince;
    private int _peersDone;
    private MemberId[] _departed = [];

    /// <summary>Why this member can't be one; null while it can.</summary>
    public string? Unfit { get; private set; }

    private bool IsRecovering => view.State == LockSpaceState.Recovering;

    private bool HasOwnWork => _part is not null || _relay is not null || _isTestifying;

    public void NoteDeparted(IReadOnlyList<MemberId> departed) => _departed = [.. departed];

    /// <summary>Greets new members, and drops from the table what the new generation must not find there.</summary>
    public void BeginGeneration()
    {
        _departed = [];
        _part = _relay = null;
        BeginPhase(RecoveryPhase.Introduction);
        _barrier.BeginGeneration();
        remastering.BeginGeneration();
        foreach (MemberId newcomer in peers.BeginGeneration())
        {
            channel.Send(newcomer, view.Introduction);
        }

        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.PurgeAtStart))
        {
            table.PurgeOwners(owner => !view.IsMember(owner));
        }

        if (view.Options.Policy == MasteringPolicy.LowestSlot && view.Server != view.Self)
        {
            // Somebody else serves. If this pass is broken off and it is this member's turn again, its locks would be out of
            // date.
            table.DropAll();
            peers.NoteOwnLocksDropped();
        }
    }

    public void OnIntroduction(MemberId from, LockMessageBody.Introduction introduction)
    {
        view.Loads.Learn(from, introduction.IsBusy);
        if (directory.WeightOf(from) is not null)
        {
            return; // a heartbeat, which the channel acknowledges
        }

        directory.SetWeight(from, introduction.Weight);
        view.Abilities.Learn(from, introduction.Abilities);
        view.MeshLimit.Learn(from, introduction.MaxMeshMembers);

        // It listens only since its join was answered. What was sent to it before is lost, and it refuses everything behind that.
        channel.ResendAll(from);
        PassBarriers();
    }

    public void OnUnsettled(IReadOnlyList<ResourceName> roots)
    {
        if (IsRecovering)
        {
            unsettled.Learn(roots);
        }
    }

    public void OnMastered(MemberId from, IReadOnlyList<ResourceName> resources)
    {
        if (!IsRecovering)
        {
            return;
        }

        foreach (ResourceName resource in resources)
        {
            if (!unsettled.Contains(resource))
            {
                directory.Enter(resource, from);
            }
        }
    }

    public void OnHolding(MemberId from, ReadOnlySpan<AdoptedLock> locks)
    {
        if (!IsRecovering)
        {
            return; // of a pass that is broken off here: it is all sent again in the next
        }

        early.StartTokens();
        remastering.TakeClaims(from, locks);
    }

    /// <summary>The directory of an earlier generation has made this member a master, and may have kept that entry.</summary>
    public void OnLateAnswer(MemberId from, ResourceName resource)
    {
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.DropLateAnswers))
        {
            return;
        }

        if (directory.IsKept && !table.Contains(resource) && view.Abilities.Has(from, Abilities.Continuity))
        {
            channel.Send(from, new LockMessageBody.Forget(resource, TokenFloor: 0));
        }
    }

    public void OnTestimony(MemberId from, LockMessageBody.TestimonyPart part) => unfenced.Testimonies.Receive(from, part);

    public void OnClaimRefused(ulong number) => remastering.Inherited.Refuse(number);

    /// <summary>
    /// All members of a lock space have value blocks of one size. Of those that differ the one that joined first is right: the others
    /// end their stay. Nobody tells a new master what it holds before all have heard of each other, so no block of another size is
    /// ever taken over.
    /// </summary>
    public void OnPhaseDone(MemberId from, LockMessageBody.PhaseDone done)
    {
        if (!IsRecovering || !view.IsMember(from))
        {
            return;
        }

        if (peers.TryRecord(from, done))
        {
            PassBarriers();
        }
        else if (from == view.MemberIds[0] && done.ValueBlockSize == MemberAbilities.DismissingSize)
        {
            Unfit = "this lock space uses features of a later release; upgrade this member";
        }
        else if (from == view.MemberIds[0])
        {
            Unfit = $"its value blocks have {view.Options.ValueBlockSize} bytes, but those of this lock space have "
                + $"{done.ValueBlockSize}; join again with the size that the other members have";
        }
    }

    public void OnPhasePassed(MemberId from, LockMessageBody.PhasePassed passed)
    {
        if (IsRecovering)
        {
            _barrier.OnPassed(from, passed);
            PassBarriers();
        }
    }

    public void OnAcknowledged(MemberId peer, ulong sequence)
    {
        if (IsRecovering && !view.HasDeclared)
        {
            _barrier.OnAcknowledged(peer, sequence);
        }
    }

    public void Tick()
    {
        if (HasOwnWork && IsRecovering && !view.HasDeclared)
        {
            PassBarriers();
        }
    }

    public void PassBarriers()
    {
        // The testimony is about the table as the last generation has left it, and is part of phase 1.
        _isTestifying = _phase == RecoveryPhase.Introduction && !witness.TryFinish();
        if (_phase == RecoveryPhase.Introduction && !_isTestifying && AllHaveDone())
        {
            Unfit ??= view.Abilities.Agree();
            if (Unfit is not null)
            {
                return;
            }

            PolicySwitch.Choose(view, table, peers);
            BeginPhase(RecoveryPhase.Directory);
            directory.Divide();
            _barrier.Choose();
            _part = remastering.Inherited.Declare()
                .Concat(unsettled.TellPeers(_barrier.Collectors))
                .Concat(unfenced.Testimonies.SendToPeers())
                .Concat(unfenced.Testimonies.Relay(_barrier.Collectors))
                .Concat(directory.IsKept ? [] : unsettled.DropAgain().Concat(_trees.Tidy()).Concat(_trees.TellDirectory()))
                .GetEnumerator();
        }

        if (!TryFinishPart())
        {
            return;
        }

        if (_phase == RecoveryPhase.Directory)
        {
            view.Abilities.Dismiss(channel);
        }

        if (_phase == RecoveryPhase.Directory && AllHaveDone())
        {
            if (_barrier.Coordinates)
            {
                _relay ??= unsettled.TellPeers(view.Peers).Concat(unfenced.Testimonies.Relay(view.Peers)).GetEnumerator();
                if (!view.Slice.TryFinish(ref _relay))
                {
                    return;
                }
            }

            _barrier.Pass();
            BeginPhase(RecoveryPhase.Locks);
            early.EndFirstPhase();
            master.ServeEarly();
            sender.SendWhatWasKept();
            IEnumerable<int> asMaster = directory.IsKept ? _trees.Purge().Concat(_trees.TellDirectory()).Concat(directory.Sweep())
                : [];
            _part = asMaster.Concat(unsettled.TellNewMasters(remastering.HasLockIn)).Concat(remastering.TellMasters())
                .GetEnumerator();
            if (!TryFinishPart())
            {
                return;
            }
        }

        bool isComplete = _phase == RecoveryPhase.Locks && AllHaveDone();
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.SkipLastBarrier))
        {
            isComplete = _phase == RecoveryPhase.Locks;
        }

        if (isComplete)
        {
            _barrier.Pass();
            _phase = RecoveryPhase.None;
            _part = remastering.Inherited.Sift().Concat(unfenced.Protect(remastering)).GetEnumerator();
            TryFinishPart();
        }
    }

    /// <summary>Since when the current phase waits for the peer's part; null when it does not.</summary>
    public MonotonicTime? AwaitedSince(MemberId peer) => IsRecovering && _part is null && !HasDone(peer) ? _phaseSince : null;

    public string DescribeBarrier()
    {
        if (HasOwnWork)
        {
            return $"this member to go through its locks (recovery of generation {view.Generation.Value})";
        }

        IEnumerable<GroupMember> missing = view.Members.Where(member => member.Id != view.Self && !HasDone(member.Id));
        if (_phase == RecoveryPhase.Introduction)
        {
            return $"the handshake of {string.Join(", ", missing.Select(Describe))}";
        }

        string what = _phase == RecoveryPhase.Directory ? "mastered resources" : "held locks";
        string part = !_barrier.Follows ? $"the list of {what} from"
            : _barrier.Awaits(_barrier.Coordinator) ? $"all members to report their {what} to"
            : "an acknowledgement from";
        return $"{part} {string.Join(", ", missing.Select(DescribeMissing))} "
            + $"(recovery of generation {view.Generation.Value})";
    }

    public string DescribeDeparted()
    {
        IEnumerable<GroupMember> departed = view.Members.Where(member => _departed.Contains(member.Id));
        string[] gone = [.. view.Unfenced.Select(each => each.Member).Concat(departed).Select(Describe)];
        return gone.Length == 0 ? string.Empty : $" (departed: {string.Join(", ", gone)})";
    }

    private static string Describe(GroupMember member) => $"member {member.Id.Value} on {member.NodeName}";

    private string DescribeMissing(GroupMember member) => peers.OtherValueBlockSize(member.Id) is { } size
        ? $"{Describe(member)} (which has to leave: its value blocks have {size} bytes, not {view.Options.ValueBlockSize})"
        : view.Abilities.MissingIn(member.Id) is not Abilities.None and var missing
        ? $"{Describe(member)} (which has to leave: its release lacks {missing})"
        : Describe(member);

    private void BeginPhase(RecoveryPhase phase)
    {
        _phase = phase;
        _phaseSince = view.Now;
        _peersDone = 0;
    }

    // Its part of the current phase has arrived.
    private bool HasDone(MemberId peer) =>
        _phase == RecoveryPhase.Introduction ? directory.WeightOf(peer) is not null : !_barrier.Awaits(peer);

    // Called for each peer's message, so it goes on where it stopped. A need that was learned since may undo an earlier peer.
    private bool AllHaveDone()
    {
        while (_peersDone < view.Peers.Length && HasDone(view.Peers[_peersDone]))
        {
            _peersDone++;
        }

        return _peersDone == view.Peers.Length && Array.TrueForAll(view.Peers, HasDone);
    }

    private bool TryFinishPart()
    {
        if (_part is not null && IsRecovering && !view.HasDeclared && master.TryEndPass() && view.Slice.TryFinish(ref _part))
        {
            _phaseSince = view.Now;
            if (_phase == RecoveryPhase.None)
            {
                Complete();
            }
            else
            {
                _barrier.Reach(_phase);
            }
        }

        return _part is null;
    }

    private void Complete()
    {
        unfenced.CompleteGeneration();
        remastering.Inherited.Confirm();
        unsettled.Clear();
        view.CompleteGeneration();
        master.GrantAfterRecovery();
        sender.SendWhatWasKept();
        view.Arm(view.Now + view.Options.IdleResource);
    }
}
