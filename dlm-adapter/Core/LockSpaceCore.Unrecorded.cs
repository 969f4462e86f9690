using Cluster.Consensus;

namespace Cluster.Locks.Mastering;

/// <content>
/// Grants that the shell makes ahead of the core. The core is deterministic, so an answer that is certain now is still certain
/// as long as no other input comes. The shell may therefore give the answer first and the request later, or never if the lock
/// is released by then. Before any other input it must call <see cref="RecordGrant"/> for each such lock that is still held, in
/// the order of their tokens, and then <see cref="CountTokens"/> with the last token that it issued.
/// </content>
public sealed partial class LockSpaceCore
{
    // Unrecorded grants don't restart a resource's idle time. So past this part of it, one request takes the long way.
    private const int RefreshesPerIdleTime = 4;

    /// <summary>True when a request for this root would be granted at once, in any mode, with the next token.</summary>
    /// <param name="resource">The resource.</param>
    /// <param name="now">Not before the latest input. The shell checks the lease itself at the moment of the grant (S2).</param>
    public bool CanGrantAtOnce(ResourceName resource, MonotonicTime now) =>
        _view.IsServing
        && _view.HoldsLease(now)
        && _routes.Find(resource) is { Locks: 0, LookupUnderWay: false } route
        && route.Master == Self
        && (now - route.IdleSince).Ticks < _view.Options.IdleResource.Ticks / RefreshesPerIdleTime
        && _sender.IsOpen(route)
        && _table.IsIdle(resource);

    /// <summary>The token of a future grant of this master: 1 for the next one.</summary>
    public FencingToken TokenAhead(ulong grants) => FencingToken.Compose(_table.Generation, _table.TokenCounter + grants);

    /// <summary>Makes the request of a lock that the shell has granted. No completion follows.</summary>
    /// <exception cref="InvalidOperationException">The core did not give the answer that the shell had given.</exception>
    public LockId RecordGrant(ResourceName resource, LockMode mode, string? owner, FencingToken token)
    {
        int before = Effects.Completions.Count;
        _table.RaiseTokenCounter(token.Counter - 1);
        LockId id = _requester.Request(resource, mode, LockFlags.None, new WaitTerms(owner), parent: default);
        Invariant.Check(
            Effects.Completions.Count == before + 1
                && Effects.Completions[before] is { Status: LockStatus.Granted } granted
                && granted.Token == token,
            "a request that was certain to be granted is granted, with the token that was foreseen");
        Effects.Completions.RemoveAt(before);
        return id;
    }

    /// <summary>Counts a lock that was released before it was recorded: its use keeps the tree here like any other.</summary>
    public void CountUnrecorded(ResourceName resource) => _master.CountOwnUse(resource);
}
