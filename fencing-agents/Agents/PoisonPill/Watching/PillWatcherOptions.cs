namespace Cluster.Fencing.PoisonPill;

/// <summary>What a node that looks for poison pills has to know.</summary>
public sealed record PillWatcherOptions
{
    /// <summary>The devices, all that were initialised together.</summary>
    public required IReadOnlyList<string> Devices { get; init; }

    /// <summary>The cluster's id.</summary>
    public required string Cluster { get; init; }

    /// <summary>This node's number: its slot.</summary>
    public required int Slot { get; init; }

    /// <summary>This node's name.</summary>
    public required string Node { get; init; }

    /// <summary>Within which time after the last pet that was allowed its watchdog has reset this machine.</summary>
    public required TimeSpan Guard { get; init; }

    /// <summary>How often each device is read; drawn anew each time, up to a fifth more or less.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);
}
