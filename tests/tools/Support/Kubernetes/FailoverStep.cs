namespace Cluster.Tests.Support.Kubernetes;

/// <summary>What can happen after a worker has failed.</summary>
public enum FailoverStep
{
    NotReady,
    Terminating,
    PoweredOff,
    Tainted,
    Deleted,
    Scheduled,
    PoweredOn,
    Writing,
    Untainted,
}
