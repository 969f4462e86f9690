namespace Cluster.Fencing;

/// <summary>How paths are probed.</summary>
public sealed record ProberOptions
{
    /// <summary>How often each path is probed by one daemon, where the device does not say.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How long one probe may take, where the device does not say.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Within which time after the start, or after a change, a path is probed first.</summary>
    public TimeSpan FirstWithin { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How soon a path is probed again after its first failure.</summary>
    public TimeSpan RecheckAfter { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How many probes this daemon has under way at most, at different devices.</summary>
    public int AtOnce { get; init; } = 8;

    /// <summary>
    /// A management controller is a small computer: however many daemons there are, they come to one at least this far apart on average. With many members each probes
    /// more rarely.
    /// </summary>
    public TimeSpan BetweenProbesOfAllMembers { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long what a device lists is taken for granted.</summary>
    public TimeSpan ListLasts { get; init; } = TimeSpan.FromSeconds(60);
}
