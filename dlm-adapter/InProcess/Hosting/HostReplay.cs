using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>Passes locks from one member on this node to the next. Calls that do not take the gate need it.</summary>
internal sealed class HostReplay(LockSpaceHost host)
{
    private Action<bool>? _recoveryWatch;

    /// <inheritdoc cref="LockSpaceCore.TakesReplays"/>
    public bool TakesReplays => !host.IsEnded && host.Core.TakesReplays;

    /// <summary>It has ended because it took replayed locks beside an older release. The next may fare better.</summary>
    public bool IsReplayRejected
    {
        get
        {
            lock (host.Gate)
            {
                return host.IsMisconfigured && host.Core.LacksReplayInPeer;
            }
        }
    }

    /// <inheritdoc cref="OrphanTable.AtEnd"/>
    public OrphanGrant[] OrphansAtEnd
    {
        get
        {
            lock (host.Gate)
            {
                return host.Users.Orphans.AtEnd;
            }
        }
    }

    /// <summary>Null once the space has ended.</summary>
    public OrphanGrant[]? GetOrphanGrants()
    {
        lock (host.Gate)
        {
            return host.IsEnded ? null : host.Users.Orphans.ToGrants();
        }
    }

    /// <inheritdoc cref="OrphanTable.Restore"/>
    public void RestoreOrphan(OrphanGrant grant, MemberId former) =>
        host.Step(host.Users.Orphans, (orphans, _) => orphans.Restore(grant, former));

    /// <inheritdoc cref="UserLocks.Restore"/>
    public void Restore(HostedLock asked, LockGrant held, ulong valueSequence, MemberId former) =>
        host.Step(host.Users, (users, _) => users.Restore(asked, held, valueSequence, former));

    /// <inheritdoc cref="LockSpaceCore.RestoreConversion"/>
    public void RestoreConversion(HostedLock held, MemberId former) => host.Users.RestoreConversion(held, former);

    /// <inheritdoc cref="LockSpaceCore.ValueSequenceOf"/>
    public ulong ValueSequenceOf(HostedLock held) => host.Core.ValueSequenceOf(host.Users.IdOf(held));

    /// <summary>Reports under the gate, now and after each recovery, whether all members understand replay.</summary>
    public void WatchRecoveries(Action<bool> watch)
    {
        _recoveryWatch = watch;
        NotifyRecovered();
    }

    public void NotifyRecovered()
    {
        if (_recoveryWatch is { } watch && host.Core.AllCanReplay is { } allCan)
        {
            watch(allCan);
        }
    }
}
