using Cluster.Locks.Inspection;

namespace Cluster.Locks.Hosting;

/// <summary>A <see cref="HostedLock"/> whose user is another process.</summary>
internal interface IClientLock
{
    /// <summary>That process, for operators. Called without the gate.</summary>
    LockProcess DescribeProcess();
}
