using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>The moment by which an action must have ended, counted from when this was made.</summary>
/// <param name="budget">How long it may take.</param>
public readonly struct Deadline(TimeSpan budget)
{
    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>How long it has taken so far.</summary>
    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_started);

    /// <summary>Whether its time is over.</summary>
    public bool Passed => Elapsed >= budget;

    /// <summary>Whether half of its time is over.</summary>
    public bool HalfGone => Elapsed >= budget / 2;

    /// <summary>What is left, never less than zero.</summary>
    public TimeSpan Remaining => TimeSpan.FromTicks(Math.Max(0, (budget - Elapsed).Ticks));

    /// <summary>The shorter of <paramref name="wanted"/> and what is left.</summary>
    public TimeSpan AtMost(TimeSpan wanted)
    {
        var remaining = Remaining;
        return wanted < remaining ? wanted : remaining;
    }
}
