using System.Runtime.CompilerServices;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Recovery, phase 2: locks whose master is gone find a new one.</summary>
/// <remarks>
/// A recovery is over before tiered compilation has caught up, so the small methods that it calls for each lock are optimized at
/// once. Their callers are not: those gain more from a profile.
/// </remarks>
internal sealed class Remastering(
    LockSpaceView view,
    LockTable table,
    LocalLocks locks,
    RouteCache routes,
    RouteCheck check,
    ReliableChannel channel,
    ResourceDirectory directory,
    RecoveryPeers peers,
    UnsettledTrees unsettled,
    InheritedLocks inherited)
{
    private readonly UnsettledClaims _kept = new(view, peers, unsettled);

    public InheritedLocks Inherited => inherited;

    public void BeginGeneration() => _kept.Clear();

    /// <inheritdoc cref="LocalLocks.HasLockIn"/>
    public bool HasLockIn(ResourceName root) => locks.HasLockIn(root);

    /// <summary>As holder: sends each lock that has lost its master to the new one.</summary>
    public IEnumerable<int> TellMasters()
    {
        var batches = new MessageBatches<AdoptedLock>(
            channel, view.Options.BatchSize, static full => new LockMessageBody.Holding(full));
        locks.BeginWalk();
        foreach (int place in WorkSlice.Each(locks.WalkRoutes(), route => check.IsValid(route))
            .Concat(TellMastersOfPacked(batches)))
        {
            yield return place;
        }

        while (locks.NextOfWalk() is { } local)
        {
            bool masterInOrder = check.IsValid(local.Route);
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

            yield return 0;
        }

        batches.SendRest();
    }

    /// <summary><see cref="TakeClaim"/> for each lock of a message.</summary>
    public void TakeClaims(MemberId owner, ReadOnlySpan<AdoptedLock> claims)
    {
        foreach (ref readonly AdoptedLock held in claims)
        {
            Prefetch(held.Resource);
        }

        foreach (ref readonly AdoptedLock held in claims)
        {
            TakeClaim(owner, held);
        }
    }

    /// <summary>As new master: takes a holder's lock into the table, at once or in <see cref="AdoptUnsettled"/>.</summary>
    public void TakeClaim(MemberId owner, in AdoptedLock held)
    {
        if (!_kept.TryKeep(owner, held))
        {
            Adopt(owner, held, mayBeOutdated: false);
        }
    }

    /// <inheritdoc cref="UnsettledClaims.FindGrantedAfter"/>
    public IEnumerable<int> FindClaimedAfter(Generation generation, NameSet into) => _kept.FindGrantedAfter(generation, into);

    /// <summary>As new master, when all claims have arrived.</summary>
    public IEnumerable<int> AdoptUnsettled() =>
        _kept.TakeInOrder(inherited.Mutation, (owner, held) => Adopt(owner, held, mayBeOutdated: true));

    // In NL it harms no holder, and its sub-locks and its release need no special case.
    private void Refuse(MemberId owner, in AdoptedLock held)
    {
        AdoptedLock harmless = held with { Granted = LockMode.NL, Requested = null, Flags = LockFlags.None, Value = default };
        Adopt(owner, harmless, mayBeOutdated: false);
        if (owner == view.Self)
        {
            inherited.Refuse(held.Number);
        }
        else
        {
            channel.Send(
                owner, new LockMessageBody.Completed(held.Number, held.Operation, LockStatus.Lost, LockMode.NL, default, false));
        }
    }

    private void Adopt(MemberId owner, in AdoptedLock held, bool mayBeOutdated)
    {
        bool isEarlier = held.Token < FencingToken.Compose(view.Generation, 0);
        if (Mutants.IsOn(view.Mutations, ~LockSpaceMutations.None))
        {
            isEarlier = true; // a checker must catch each mutant, not this invariant
        }

        Invariant.Check(isEarlier, "an adopted lock was granted in an earlier generation, so every later token is greater");
        if (view.Policy == MasteringPolicy.Directory && held.Parent == 0)
        {
            directory.Enter(held.Resource, view.Self);
        }

        var claim = new LockClaim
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
            Range = held.Range,
        };
        if (mayBeOutdated && table.Excludes(claim))
        {
            Refuse(owner, held);
        }
        else
        {
            table.Adopt(claim);
        }
    }

    private IEnumerable<int> TellMastersOfPacked(MessageBatches<AdoptedLock> batches)
    {
        // Most have been granted by few masters in few generations.
        (MemberId Master, uint Since, bool HasKept) last = default;
        return view.Slice.Walk(() => locks.PackedCount, Visit);

        void Visit(int place)
        {
            LockEntry held = locks.PackedAt(place);
            if (held.Master != last.Master || held.Since != last.Since)
            {
                last = (held.Master, held.Since, peers.HasKeptLocks(held.Master, new Generation(held.Since)));
            }

            if (held.Since != view.Generation.Value && (!last.HasKept || unsettled.Contains(held.Resource)))
            {
                for (int ahead = WorkSlice.FirstAhead(place); ahead < place; ahead++)
                {
                    Prefetch(locks.PackedAt(ahead).Resource);
                }

                held.Master = NewMasterOf(held.Resource);
                held.Since = (uint)view.Generation.Value;
                AdoptedLock claim = new(
                    held.Resource, held.IdNumber, held.Mode, held.Token, held.Operation, Requested: null, LockFlags.None);
                TellMaster(held.Master, claim, batches);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Prefetch(ResourceName root)
    {
        directory.Share.Prefetch(root);
        table.Prefetch(root);
    }

    private MemberId NewMasterOf(ResourceName root) =>
        view.Policy == MasteringPolicy.LowestSlot ? view.Server : directory.MemberFor(root);

    private void MoveToNewMaster(LocalLock local, MessageBatches<AdoptedLock> batches)
    {
        Route route = local.Route;
        MemberId master = NewMasterOf(route.Name);
        route.Master = master;
        route.Since = view.Generation;
        local.SentOperation = local.Operation;
        LockMode? requested = null;
        LockFlags flags = LockFlags.None;
        if (local.State == LocalLockState.Asking)
        {
            requested = local.Requested;
            flags = local.Flags;
            local.SentTo = master;
        }

        var claim = new AdoptedLock(local.Resource, local.Number, local.Mode, local.Token, local.Operation, requested, flags)
        {
            Parent = local.Branch?.ParentNumber ?? 0,
            Range = local.Range,
        };
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.ForgetParents))
        {
            claim = claim with { Parent = 0 };
        }

        AdoptedLock withValue = HolderValues.AddTo(claim, local);
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.LoseValues))
        {
            withValue = claim;
        }

        TellMaster(master, withValue, batches);
    }

    private void TellMaster(MemberId master, in AdoptedLock held, MessageBatches<AdoptedLock> batches)
    {
        if (master == view.Self)
        {
            TakeClaim(master, held);
        }
        else
        {
            batches.Add(master, held);
        }
    }

    private void KeepOrAskAgain(LocalLock local, bool masterInOrder)
    {
        if (local.State == LocalLockState.Releasing)
        {
            if (!view.IsMember(local.SentTo))
            {
                routes.Unlink(local);
            }

            return;
        }

        if (local.SentTo == MemberId.None || (masterInOrder && local.SentTo == local.Route.Master))
        {
            return;
        }

        // It may yet be served where it was sent, so that member is asked again. A sub-lock can be only where its parent is.
        MemberId addressee = local.Branch is null ? local.SentTo : local.Route.Master;
        local.MustRepeat = view.IsMember(addressee);
        local.SentTo = local.MustRepeat ? addressee : MemberId.None;
    }
}
