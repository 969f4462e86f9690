using Cluster.Locks.Contract;
using Cluster.Locks.Mastering;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.Hosting;

/// <content>Locks that users held through a former member on this node. Calls that use the core need the gate.</content>
internal sealed partial class LockSpaceHost
{
    private Action<bool>? _recoveryWatch;

    /// <summary>Whether the space goes on without a node that may still run.</summary>
    public bool AcceptsExpiredLease => _options.RequiredEvidence <= Evidence.LeaseExpired;

    /// <inheritdoc cref="LockSpaceCore.TakesReplays"/>
    public bool TakesReplays => !_ended && _core.TakesReplays;

    /// <summary>It has ended because it took replayed locks beside an older release. The next may fare better.</summary>
    public bool IsReplayRejected
    {
        get
        {
            lock (_gate)
            {
                return IsMisconfigured && _core.LacksReplayInPeer;
            }
        }
    }

    /// <summary>Called under the gate when an orphan comes or goes, but not at the end of the space.</summary>
    public Action? OrphansChanged { get; set; }

    /// <summary>The orphans that the space had when it ended; none before that.</summary>
    public OrphanGrant[] OrphansAtEnd
    {
        get
        {
            lock (_gate)
            {
                return field;
            }
        }

        private set;
    } = [];

    /// <summary>Null once the space has ended.</summary>
    public OrphanGrant[]? GetOrphanGrants()
    {
        lock (_gate)
        {
            return _ended ? null : [.. FindOrphans(resource: null, formerProcess: null).Select(each =>
                new OrphanGrant(each.Resource, each.Held!.Value.Mode, each.Held.Value.Token, each.FormerProcess))];
        }
    }

    /// <summary>Only while <see cref="TakesReplays"/>. If the orphan turns out to be outdated, it is dropped.</summary>
    public void RestoreOrphan(OrphanGrant grant, MemberId former)
    {
        HostedOrphan orphan = new(grant.FormerProcess);
        Request(orphan, grant.Resource, grant.Mode, LockFlags.Persistent, default);
        Restore(orphan, new LockGrant(grant.Mode, grant.Token, Demoted: false), valueSequence: 0, former);
        if (!_ended)
        {
            AddOrphan(orphan);
        }
    }

    /// <summary>Reports under the gate, now and after each recovery, whether all members understand replay.</summary>
    public void WatchRecoveries(Action<bool> watch)
    {
        _recoveryWatch = watch;
        NotifyRecovered();
    }

    /// <summary>Turns a lock that was just requested into one that is held. If it is refused later, it gets OnLost.</summary>
    public void Restore(HostedLock asked, LockGrant held, ulong valueSequence, MemberId former)
    {
        RestoredLock restored = new(former, held.Token)
        {
            Value = held.Value,
            IsValueValid = held.IsValueValid,
            ValueSequence = valueSequence,
        };
        Follow((Host: this, asked, held, restored), static (s, _) =>
        {
            s.Host._core.Restore(s.asked.Id, s.restored);
            s.asked.Held = s.held;
            s.asked.State = HostedLockState.Held;
            s.Host._counters.Waiting--;
            s.Host._counters.Held++;
        });
    }

    /// <inheritdoc cref="LockSpaceCore.RestoreConversion"/>
    public void RestoreConversion(HostedLock held, MemberId former) => _core.RestoreConversion(held.Id, former);

    /// <inheritdoc cref="LockSpaceCore.ValueSequenceOf"/>
    public ulong ValueSequenceOf(HostedLock held) => _core.ValueSequenceOf(held.Id);

    private void NotifyRecovered()
    {
        if (_recoveryWatch is { } watch && _core.AllCanReplay is { } allCan)
        {
            watch(allCan);
        }
    }

    // The end of the space completes every lock as lost too, but End reports that.
    private void NotifyIfRefused(in LockCompletion completion)
    {
        if (completion.Status == LockStatus.Lost
            && _core.State != Mastering.LockSpaceState.Ended
            && _locks.TryGetValue(completion.Id, out HostedLock? refused))
        {
            refused.Held = new LockGrant(LockMode.NL, FencingToken.None, Demoted: true);
            refused.OnLost($"the replayed lock on '{refused.Resource}' was given away meanwhile");
            if (refused is HostedOrphan outdated)
            {
                RemoveOrphan(outdated);
                Release(outdated);
            }
        }
    }
}
