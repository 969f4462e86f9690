using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Which operations go on during a recovery. In phase 1 any tree may yet turn out to be unsettled, so a master serves only its
/// own users, on trees without another lock, and with the tokens of the generation before. In phase 2 it serves all members on
/// the trees that it keeps, and a <see cref="Canvass"/> finds masters for new names. "Recovery" in
/// docs/internals/lock-managers.md has the argument.
/// </summary>
internal sealed class EarlyService(LockSpaceView view, LockTable table, RouteCheck check)
{
    private bool _isAble;
    private bool _hasNewTokens;
    private bool _knowsUnsettled;

    public bool ServesAll => IsOn && _knowsUnsettled && view.Unfenced.Count == 0 && view.Abilities.AllHave(Abilities.Continuity);

    private bool IsOn => _isAble
        && view is { State: LockSpaceState.Recovering, HasDeclared: false, Policy: MasteringPolicy.Directory }
        && (_knowsUnsettled || !_hasNewTokens);

    public void BeginGeneration(bool isAble)
    {
        (_isAble, _hasNewTokens, _knowsUnsettled) = (isAble, false, false);
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.NewTokensAtStart))
        {
            table.StartGeneration(view.Generation);
        }
    }

    /// <summary>Before the first claim is adopted, which may arrive just before the end of phase 1.</summary>
    public void StartTokens()
    {
        if (_hasNewTokens)
        {
            return;
        }

        _hasNewTokens = true;
        table.StartGeneration(view.Generation);
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.ForgetGenerationInTokens))
        {
            table.StartGeneration(new Generation(1));
        }
    }

    public void EndFirstPhase()
    {
        StartTokens();
        _knowsUnsettled = true;
    }

    /// <summary>As holder: true if the operation may go to the master that its route then names, or else to a canvass.</summary>
    public bool TryRoute(LocalLock local)
    {
        if (!IsOn)
        {
            return false;
        }

        Route route = local.Route;
        bool isValid = _knowsUnsettled && check.IsValid(route);
        bool isOwn = (route.Master == MemberId.None || route.Master == view.Self) && Keeps(route.Name);
        if (isOwn && (ServesAll || IsAlone(local)))
        {
            (route.Master, route.Since, route.IsValid) = (view.Self, view.LastCompleted, true);
            return true;
        }

        return route.Master == MemberId.None ? MayCanvass(route) : ServesAll && isValid && route.Since < view.Generation;
    }

    /// <summary>A large lock space has no links for asking every member.</summary>
    public bool MayCanvass(Route route) => ServesAll
        && view.Abilities.AllHave(Abilities.Canvass)
        && !view.MeshLimit.IsExceeded
        && check.MayBeUnused(route)
        && !table.Contains(route.Name);

    /// <summary>As master, with the lease. This member's own operations have passed <see cref="TryRoute"/>.</summary>
    public bool Serves(MemberId from, LockMessageBody body) => body is LockMessageBody.Lookup lookup
        ? lookup.IsUnused && view is { State: LockSpaceState.Recovering, HasDeclared: false }
        : (from == view.Self ? IsOn : ServesAll) && IsInKeptTree(from, body);

    private bool IsInKeptTree(MemberId from, LockMessageBody body) => body switch
    {
        LockMessageBody.Request { Parent: 0 } request => Keeps(request.Resource),
        LockMessageBody.Request request => Keeps(new LockId(from, request.Parent)),
        LockMessageBody.Convert convert => Keeps(new LockId(from, convert.Number)),
        LockMessageBody.Cancel cancel => Keeps(new LockId(from, cancel.Number)),
        LockMessageBody.Unlock unlock => Keeps(new LockId(from, unlock.Number)),
        _ => false,
    };

    private bool IsAlone(LocalLock local) => local is { Range: null, Route.Locks: 1 }
        && view.HoldsLease(view.Now)
        && (local.IsHeld ? table.IsAlone(new LockId(view.Self, local.Number)) : local.IsUnsent && table.IsIdle(local.Route.Name));

    private bool Keeps(LockId id) => table.TryGetRoot(id, out ResourceName root) && Keeps(root);

    private bool Keeps(ResourceName root)
    {
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.ServeAdopted))
        {
            return table.Contains(root);
        }

        return table.HasHadSince(root, view.LastCompleted) && !table.Withholds(root);
    }
}
