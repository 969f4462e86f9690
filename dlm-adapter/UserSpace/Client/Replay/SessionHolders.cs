using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// The members that may have registered this process as a holder for one client: that of its session, and each that has
/// welcomed a replay since. None is released before another has confirmed the replay, or the user has disposed the locks.
/// </summary>
internal sealed class SessionHolders(string socketPath, string space)
{
    private readonly Lock _gate = new();
    private readonly List<(Welcome Session, HolderRelease Release)> _open = [];

    /// <summary>Await it before the session is sent a lock.</summary>
    public Task AddAsync(Welcome session)
    {
        lock (_gate)
        {
            if (!_open.Exists(each => IsSame(each.Session, session))
                && HolderRelease.Open(session, socketPath, space) is { } release)
            {
                _open.Add((session, release));
                return release.Releasing;
            }

            return Task.CompletedTask;
        }
    }

    /// <summary>Reports that the sessions are not used any more.</summary>
    /// <param name="isConfirmed">See <see cref="HolderRelease.Close"/>.</param>
    /// <param name="successor">The session that has taken over their locks, and stays; null for none.</param>
    public void Close(bool isConfirmed, Welcome? successor = null)
    {
        lock (_gate)
        {
            foreach (var over in _open.FindAll(each => successor is null || !IsSame(each.Session, successor)))
            {
                _open.Remove(over);
                over.Release.Close(over.Session.Session, socketPath, isConfirmed);
            }
        }
    }

    private static bool IsSame(Welcome one, Welcome other) =>
        one.HolderScope == other.HolderScope && one.Session == other.Session;
}
