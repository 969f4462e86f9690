namespace Cluster.Locks.Tests.Support;

/// <content>Restarts of lockd. No user loses a lock by one, so a history shows only its effect on value blocks.</content>
public sealed partial class LockHistory
{
    /// <summary>Before a restart: resources may be rebuilt when the lockd leaves, and again when the next joins.</summary>
    public void Restarting()
    {
        Rebuilding();
        Rebuilding();
    }
}
