using Cluster.Linearizability;
using Cluster.Linearizability.Locks;

namespace Cluster.Locks.Tests.Support;

/// <content>
/// What releases leave in value blocks. A release doesn't wait for the resource's master: it has happened at the latest when
/// somebody else has got what it excluded, and never if its machine ends before the master knows.
/// </content>
public sealed partial class LockHistory
{
    private readonly Lock _gate = new();
    private readonly List<Release> _releases = [];

    /// <summary>From now on resources may get a new master, which has only what the holders know.</summary>
    internal void Rebuilding()
    {
        foreach (string resource in _registers.Keys)
        {
            Add(resource, 0, Now, null, new GuardedCall.OfLock(new LockCall(LockAction.Rebuild, 0)));
        }
    }

    /// <summary>A lock that excludes other writers was released.</summary>
    internal void Released(string resource, int user, TimeSpan called, LockMode held, LockCall unlock)
    {
        lock (_gate)
        {
            _releases.Add(new Release(resource, user, called, held, unlock));
        }
    }

    /// <summary>Somebody was granted a mode: what it excludes is released.</summary>
    internal void Granted(string resource, LockMode mode)
    {
        lock (_gate)
        {
            foreach (Release done in _releases.Where(r => r.Resource == resource && !LockCompatibility.AreCompatible(r.Held, mode)).ToArray())
            {
                _releases.Remove(done);
                Add(resource, done.User, done.Called, Now, new GuardedCall.OfLock(done.Unlock));
            }
        }
    }

    /// <summary>A user is gone: what it has released may have been lost with its machine.</summary>
    internal void LoseReleases(int user)
    {
        lock (_gate)
        {
            foreach (Release lost in _releases.Where(r => r.User == user))
            {
                Add(lost.Resource, user, Now, null, new GuardedCall.OfLock(new LockCall(LockAction.Lose, lost.Unlock.Lock)));
            }
        }
    }

    private Operation<GuardedCall>[] ReleasesUnderWay()
    {
        lock (_gate)
        {
            return [.. _releases.Select(r => new Operation<GuardedCall>(r.Resource, r.User, r.Called, null, new GuardedCall.OfLock(r.Unlock)))];
        }
    }

    private sealed record Release(string Resource, int User, TimeSpan Called, LockMode Held, LockCall Unlock);
}
