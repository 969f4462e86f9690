namespace Cluster.Fencing;

/// <summary>This daemon's part in probing a device, where the members divide that work.</summary>
/// <param name="Ranks">Its targets. First probes go in ascending rank.</param>
/// <param name="Gap">The mean time between its requests is at least this.</param>
/// <param name="Burst">How many may follow each other without that gap.</param>
/// <param name="Delay">How long it waits before the first.</param>
internal sealed record ProbeShare(IReadOnlyDictionary<string, int> Ranks, TimeSpan Gap, int Burst, TimeSpan Delay)
{
    /// <summary>If set, it also probes every node that the device lists, except these.</summary>
    public IReadOnlySet<string>? ListsExcept { get; init; }

    /// <summary>Whether its first readings are published in batches.</summary>
    public bool IsBatched { get; init; }
}
