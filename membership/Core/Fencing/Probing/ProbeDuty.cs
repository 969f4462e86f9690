namespace Cluster.Membership;

/// <summary>What one member probes at one device, and its share of that device's request budget.</summary>
/// <param name="Device">The device's name.</param>
/// <param name="Targets">The targets.</param>
/// <param name="Gap">The mean time between this member's probes is at least this.</param>
/// <param name="Burst">How many probes may follow each other without that gap.</param>
/// <param name="Delay">How long the member waits before its first probe, from when it got a duty at this device.</param>
public sealed record ProbeDuty(string Device, IReadOnlyList<ProbeTarget> Targets, TimeSpan Gap, int Burst, TimeSpan Delay)
{
    /// <summary>
    /// Whether the member also fetches the device's list, and probes the listed nodes that have no probers yet.
    /// </summary>
    public bool Lists { get; init; }

    /// <summary>Whether its readings should have <see cref="ReadingStart.IsBatched"/>.</summary>
    public bool IsBatched { get; init; }
}
