namespace Cluster.Fencing.Tests;

/// <summary>A deadline that is meant to pass, but only after the device has answered, even if the machine stalls.</summary>
internal static class ShortDeadline
{
    public const int Seconds = 4;

    public static TimeSpan Length { get; } = TimeSpan.FromSeconds(Seconds);
}
