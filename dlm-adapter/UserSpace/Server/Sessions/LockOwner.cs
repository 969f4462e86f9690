namespace Cluster.Locks.UserSpace.Server;

/// <summary>Whose a client's lock is. Locks that an owner takes in a row share one.</summary>
/// <param name="session">Its session.</param>
/// <param name="name">As the client named it; null or empty without a name.</param>
internal sealed class LockOwner(Session session, string? name)
{
    public Session Session => session;

    public string? Name => name;

    /// <summary>Its name in the lock space. Two sessions may give their owners the same names.</summary>
    public string? Qualified { get; } =
        string.IsNullOrEmpty(name) ? null : $"{name} (process {session.Process.Id}, session {session.Number})";
}
