using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>Recovery, phase 2: locks whose master is gone find a new one.</content>
public sealed partial class LockSpaceCore
{
    private void TellMasters()
    {
        var batches = new SortedDictionary<MemberId, List<AdoptedLock>>();
        TellMastersOfPacked(batches);
        for (LocalLock? local = _locks.First; local is not null;)
        {
            LocalLock? next = local.Next;
            bool masterInOrder = CheckRoute(local.Route);
            if (local.IsHeld && local.State != LocalLockState.Releasing)
            {
                if (!masterInOrder)
                {
                    MoveToNewMaster(local, batches);
                }
            }
            else
            {
                KeepOrAskAgain(local, masterInOrder);
            }

            local = next;
        }

        SendBatches(batches, full => new LockMessageBody.Holding(full));
    }

    private void TellMastersOfPacked(SortedDictionary<MemberId, List<AdoptedLock>> batches)
    {
        // Most have been granted by few masters in few generations.
        (MemberId Master, uint Since, bool HasKept) last = default;
        for (int place = 0; place < _locks.PackedCount; place++)
        {
            ref PackedHold held = ref _locks.PackedAt(place);
            if (held.Master != last.Master || held.Since != last.Since)
            {
                last = (held.Master, held.Since, HasKeptLocks(held.Master, new Generation(held.Since)));
            }

            if (!last.HasKept || IsUnsettled(held.Name))
            {
                held.Master = NewMasterOf(held.Name);
                held.Since = (uint)Generation.Value;
                TellMaster(
                    held.Master,
                    new AdoptedLock(held.Name, held.Number, held.Mode, held.Token, held.Operation, Requested: null, LockFlags.None),
                    batches);
            }
        }
    }

    // Decided once for all locks of a resource: the answer must not change while they are moved.
    private bool CheckRoute(Route route)
    {
        if (route.CheckedIn == Generation)
        {
            return route.IsValid;
        }

        route.CheckedIn = Generation;
        route.IsValid = HasKeptLocks(route.Master, route.Since) && !IsUnsettled(route.Name);
        if (!route.IsValid)
        {
            route.Master = MemberId.None;
        }

        return route.IsValid;
    }

    private bool IsUnsettled(ResourceName root) => _unsettled.Count > 0 && _unsettled.Contains(root);

    // True when the master is in order and has what it granted, or adopted, in that generation.
    private bool HasKeptLocks(MemberId master, Generation granted)
    {
        bool serves = _options.Policy == MasteringPolicy.Directory || master == Server;
        Generation completed = LastCompleted;
        Generation since = _masteringSince;
        if (master != Self && _links.TryGetValue(master, out PeerLink? link))
        {
            completed = link.LastCompleted;
            since = link.MasteringSince;
        }

        return _memberSet.Contains(master) && serves && since <= granted && granted <= completed;
    }

    private MemberId NewMasterOf(ResourceName root) => _options.Policy == MasteringPolicy.LowestSlot ? Server : DirectoryOf(root);

    private void MoveToNewMaster(LocalLock local, SortedDictionary<MemberId, List<AdoptedLock>> batches)
    {
        Route route = local.Route;
        MemberId master = NewMasterOf(route.Name);
        route.Master = master;
        route.Since = Generation;
        local.SentOperation = local.Operation;
        LockMode? requested = null;
        LockFlags flags = LockFlags.None;
        if (local.State == LocalLockState.Asking)
        {
            requested = local.Requested;
            flags = local.Flags;
            local.SentTo = master;
        }

        AdoptedLock adopted = WithValue(
            new AdoptedLock(local.Resource, local.Number, local.Mode, local.Token, local.Operation, requested, flags)
            {
                Parent = Mutated(LockSpaceMutations.ForgetParents) ? 0 : local.Branch?.ParentNumber ?? 0,
            },
            local);
        TellMaster(master, adopted, batches);
    }

    private void TellMaster(MemberId master, in AdoptedLock held, SortedDictionary<MemberId, List<AdoptedLock>> batches)
    {
        if (master == Self)
        {
            Adopt(Self, held);
        }
        else
        {
            AddToBatch(batches, master, held, static full => new LockMessageBody.Holding(full));
        }
    }

    private void KeepOrAskAgain(LocalLock local, bool masterInOrder)
    {
        if (!_memberSet.Contains(local.Formerly))
        {
            local.Formerly = MemberId.None;
        }

        if (local.State == LocalLockState.Releasing)
        {
            if (!_memberSet.Contains(local.SentTo))
            {
                Unlink(local);
            }

            return;
        }

        if (local.SentTo == MemberId.None || (masterInOrder && local.SentTo == local.Route.Master))
        {
            return;
        }

        // It may have arrived, and may even be granted: a cancel has to reach whoever got it.
        local.Formerly = _memberSet.Contains(local.SentTo) ? local.SentTo : MemberId.None;
        local.SentTo = MemberId.None;
    }

    private void OnHolding(MemberId from, IReadOnlyList<AdoptedLock> locks)
    {
        if (State != LockSpaceState.Recovering)
        {
            return; // of a pass that is broken off here: it is all sent again in the next
        }

        foreach (AdoptedLock held in locks)
        {
            Adopt(from, held);
        }
    }

    private void Adopt(MemberId owner, in AdoptedLock held)
    {
        Invariant.Check(
            held.Token < FencingToken.Compose(Generation, 0) || _options.Mutations != LockSpaceMutations.None,
            "an adopted lock was granted in an earlier generation, so every later token is greater");
        if (_options.Policy == MasteringPolicy.Directory && held.Parent == 0)
        {
            EnterInDirectory(held.Resource, Self);
        }

        _table.Adopt(new LockClaim
        {
            Resource = held.Resource,
            Id = new LockId(owner, held.Number),
            Parent = held.Parent == 0 ? default : new LockId(owner, held.Parent),
            Granted = held.Granted,
            Token = held.Token,
            Operation = held.Operation,
            Requested = held.Requested,
            Flags = held.Flags,
            Value = held.Value.Span,
            ValueSequence = held.ValueSequence,
        });
    }

    private void AddToBatch<T>(
        SortedDictionary<MemberId, List<T>> batches, MemberId to, in T entry, Func<IReadOnlyList<T>, LockMessageBody> message)
    {
        if (!batches.TryGetValue(to, out List<T>? batch))
        {
            batch = new List<T>(_options.BatchSize);
            batches.Add(to, batch);
        }

        batch.Add(entry);
        if (batch.Count == _options.BatchSize)
        {
            Send(to, message(batch));
            batches[to] = new List<T>(_options.BatchSize);
        }
    }

    private void SendBatches<T>(SortedDictionary<MemberId, List<T>> batches, Func<IReadOnlyList<T>, LockMessageBody> message)
    {
        foreach ((MemberId to, List<T> batch) in batches)
        {
            if (batch.Count > 0)
            {
                Send(to, message(batch));
            }
        }
    }

    private string DescribeBarrier()
    {
        RecoveryPhase wanted = _phase;
        if (wanted == RecoveryPhase.Introduction)
        {
            return $"word from {string.Join(", ", Members.Where(member => member.Id != Self && _links[member.Id].Weight < 0).Select(Describe))} who they are";
        }

        var missing = Members.Where(member => member.Id != Self && _links[member.Id].Done < wanted).Select(DescribeMissing);
        string what = wanted == RecoveryPhase.Directory ? "what they master" : "what they hold";
        return $"word from {string.Join(", ", missing)} that they have told {what} (recovery of {Generation})";
    }

    private string DescribeMissing(GroupMember member) => _links[member.Id].ValueBlockSize is var size && size != 0 && size != ValueBlockSize
        ? $"{Describe(member)} (which has to leave: its value blocks have {size} bytes, not {ValueBlockSize})"
        : Describe(member);

    private string DescribeDeparted()
    {
        string[] gone = [.. Members.Where(member => _departed.Contains(member.Id)).Select(Describe)];
        return gone.Length == 0 ? string.Empty : $" (departed: {string.Join(", ", gone)})";
    }

    private static string Describe(GroupMember member) => $"{member.Id} on {member.NodeName}";
}
