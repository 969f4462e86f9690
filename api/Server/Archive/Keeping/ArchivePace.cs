namespace Cluster.Api.Archive.Keeping;

/// <summary>How often and how much the archiver works. The defaults keep it from being noticed beside the cluster's own work.</summary>
public sealed record ArchivePace
{
    /// <summary>How many events one transaction takes at most.</summary>
    public int Batch { get; init; } = 2000;

    /// <summary>How long more events are waited for after the first: a failover is one transaction then.</summary>
    public TimeSpan Gather { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How often a node that has nothing to archive looks whether it leads.</summary>
    public TimeSpan Look { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The first pause after a failure; each further one is up to twice as long.</summary>
    public TimeSpan RetryMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest pause.</summary>
    public TimeSpan RetryMax { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long something archived may wait until the cluster is told to remember it.</summary>
    public TimeSpan MarkAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How many rows may.</summary>
    public int MarkAfterRows { get; init; } = 8192;

    /// <summary>How often partitions are made and dropped.</summary>
    public TimeSpan Tend { get; init; } = TimeSpan.FromHours(6);

    /// <summary>How soon that is tried again when it has failed.</summary>
    public TimeSpan TendAgain { get; init; } = TimeSpan.FromMinutes(15);
}
