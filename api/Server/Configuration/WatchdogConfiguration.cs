namespace Cluster.Api.Server.Configuration;

/// <summary>What stops this node's machine when nothing else does.</summary>
/// <param name="Device">The watchdog, usually <c>/dev/watchdog</c>.</param>
/// <param name="Timeout">After which time without being petted it resets the machine; whole seconds.</param>
internal sealed record WatchdogConfiguration(string Device, TimeSpan Timeout)
{
    /// <summary>Whether the timeout is only the default, which grows with the cluster's tolerance.</summary>
    public bool FollowsTolerance { get; init; }

    /// <summary>The kernel module to load if the device is missing; null for none.</summary>
    public string? Module { get; init; }
}

/// <summary>Shared block devices on which other nodes leave this one a poison pill.</summary>
/// <param name="Devices">One to three paths, the same devices on every node.</param>
internal sealed record PoisonPillConfiguration(IReadOnlyList<string> Devices);
