using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Api.Cli.Demo.Gfs2;

/// <summary>GFS2 on the shared disk of running guests, as the failover drives it. Disposing kills the guests.</summary>
internal interface ISharedFileSystem : IAsyncDisposable
{
    /// <summary>The name of the file system, and so of its lock space and group.</summary>
    const string Space = "demo-gfs2";

    /// <summary>The guests' nodes and their BMCs.</summary>
    LocalCluster Local { get; }

    /// <summary>Set once the file system is unmounted and checked.</summary>
    Gfs2Report? Report { get; }

    /// <summary>Makes the file system, mounts it in all guests and starts their workloads.</summary>
    Task StartAsync(CancellationToken cancellation);

    /// <summary>Has the others wait for the lock of the node that will hang, with all clocks set for the timeline.</summary>
    Task WatchAsync(string victim, CancellationToken cancellation);

    /// <summary>The first grant of the watched lock, if there was one yet.</summary>
    TakeOver? FirstTakeOver();

    /// <summary>Shows the survivor's account of the journal replay, and mounts again on the node that has rebooted.</summary>
    Task ReturnAsync(string victim, CancellationToken cancellation);

    /// <summary>Stops the workloads, audits the counter, unmounts everywhere and checks the disk.</summary>
    Task FinishAsync(CancellationToken cancellation);

    /// <summary>What is wrong with the result, in words.</summary>
    IEnumerable<string> Problems();
}
