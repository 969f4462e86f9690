using System.Collections.Concurrent;
using Cluster.Consensus;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.InProcess.Quick;

/// <summary>
/// Locks without the core: a resource that only this process uses is held from the space in EX by a <see cref="QuickResource"/>, and quick locks on it
/// are counted there, without the host's gate. As soon as anybody asks the space for a lock on it, this process included, it is closed, and given back
/// when its last holder has gone: nobody is refused for the sake of a lock that is merely kept.
/// </summary>
internal sealed class QuickLocks : IRequestObserver
{
    private const int MostKept = 65_536;
    private const int LookedAtInOneTick = 256;
    private static readonly TimeSpan KeptUnused = TimeSpan.FromSeconds(10);

    private readonly LockSpaceHost _host;

    // Both have the open ones and are changed only under the host's gate. In the list, new ones come first: the next tick gives them a time and puts
    // them last, so that it is in the order of those.
    private readonly ConcurrentDictionary<ResourceName, QuickResource> _open = new();
    private readonly LinkedList<QuickResource> _kept = [];

    public QuickLocks(LockSpaceHost host)
    {
        _host = host;
        host.Observer = this;
    }

    /// <summary>True while the space is not lost and this node has its lease.</summary>
    public bool MayGrant => _host.IsLeaseHeld && !_host.Loss.IsLost;

    /// <summary>Takes a lock; null when it can't be had without waiting.</summary>
    public QuickResource? TryTake(ResourceName name, LockMode mode) =>
        !_open.TryGetValue(name, out QuickResource? known) ? TryOpen(name, mode)
        : known.TryEnter(mode) ? known
        : known.IsClosed ? TryOpen(name, mode)
        : null;

    /// <summary>Holders of a closed resource have gone or hold less: so does this process.</summary>
    public void Settle(QuickResource closed)
    {
        lock (_host.Gate)
        {
            _host.CountTokens(closed.LastToken);
            long holders = closed.Holders;
            if (HolderCounts.IsEmpty(holders))
            {
                _host.Release(closed);
            }
            else if (closed.Held is { } held && held.Mode != HolderCounts.Strongest(holders))
            {
                _host.Convert(closed, HolderCounts.Strongest(holders), LockFlags.None, default);
            }
        }
    }

    /// <summary>Somebody else wants it. Called under the gate.</summary>
    public void GiveUp(QuickResource wanted)
    {
        Forget(wanted);
        Settle(wanted);
    }

    /// <summary>Nobody gets it any more. Called under the gate.</summary>
    public void Forget(QuickResource closed)
    {
        closed.Close();
        if (closed.Place.List is not null)
        {
            _kept.Remove(closed.Place);
            _open.TryRemove(closed.Name, out _);
        }
    }

    /// <summary>The space is over. Called under the gate.</summary>
    public void Lose(QuickResource lost)
    {
        Forget(lost);
        if (HolderCounts.IsEmpty(lost.Holders))
        {
            _host.Release(lost); // else the last holder does
        }
    }

    void IRequestObserver.OnRequest(ResourceName resource)
    {
        if (_kept.Count > 0 && _open.TryGetValue(resource, out QuickResource? wanted))
        {
            GiveUp(wanted);
        }
    }

    void IRequestObserver.OnTick(MonotonicTime now)
    {
        for (int looked = 0; looked < LookedAtInOneTick && _kept.First is { } first && first.Value.LookAt <= now; looked++)
        {
            if (first.Value.TakeUsed())
            {
                first.Value.LookAt = now + KeptUnused;
                _kept.Remove(first);
                _kept.AddLast(first);
            }
            else
            {
                GiveUp(first.Value);
            }
        }
    }

    private QuickResource? TryOpen(ResourceName name, LockMode mode)
    {
        if (name == default)
        {
            throw new ArgumentException("a lock was requested without a resource name", nameof(name));
        }

        lock (_host.Gate)
        {
            if (_host.Loss.IsLost)
            {
                throw _host.Loss.ToException(_host.Name);
            }

            if (_open.ContainsKey(name))
            {
                return TryTake(name, mode); // it is open as long as the gate is held
            }

            QuickResource opened = new(this, name);
            if (!_host.TryRequest(opened, name, LockMode.EX))
            {
                return null;
            }

            opened.Begin();
            bool isTaken = _host.TryKeepAlone(opened) && opened.TryEnter(mode);
            if (isTaken && _kept.Count < MostKept)
            {
                _kept.AddFirst(opened.Place);
                _open[name] = opened;
            }
            else
            {
                GiveUp(opened);
            }

            return isTaken ? opened : null;
        }
    }
}
