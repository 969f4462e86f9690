namespace Cluster.Locks.Mastering;

/// <content>The locks of this member's users.</content>
public sealed partial class LockSpaceCore
{
    private readonly LocalLocks _locks;
    private ulong _lastNumber;

    private void Unlink(LocalLock removed)
    {
        Detach(removed);
        _locks.Remove(removed);
        removed.Route.Keepers -= removed.KeepsTree ? 1 : 0;
        LeaveRoute(removed.Route);
    }
}
