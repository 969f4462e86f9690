namespace Cluster.Locks.Mastering.Tests.Audit;

/// <summary>A lock or a request, as its master knows it.</summary>
/// <param name="Root">The root of its tree.</param>
/// <param name="Path">Equal for all locks on one resource.</param>
/// <param name="Record">The lock.</param>
/// <param name="Value">The value block of its resource; none unless that is valid.</param>
internal sealed record MasterEntry(ResourceName Root, string Path, LockRecord Record, ValueContents Value)
{
    public bool IsHeld => Record.State != TableLockState.Waiting;
}
