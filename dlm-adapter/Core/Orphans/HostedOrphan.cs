namespace Cluster.Locks.Hosting;

/// <summary>A persistent lock that its user has left behind. Nobody is told of anything.</summary>
internal sealed class HostedOrphan(int formerProcess) : HostedLock
{
    /// <summary>The process whose lock it was.</summary>
    public int FormerProcess { get; } = formerProcess;

    /// <summary>Called with 1 when it becomes an orphan, and with -1 when it ceases to be one.</summary>
    public Action<int>? Charge { get; init; }

    public OrphanGrant Grant => new(Resource, Held!.Value.Mode, Held.Value.Token, FormerProcess);

    protected internal override void OnGranted(LockGrant held)
    {
    }

    protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held)
    {
    }

    protected internal override void OnBlocking(LockMode mode)
    {
    }

    protected internal override void OnLost(string reason)
    {
    }
}
