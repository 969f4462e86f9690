namespace Cluster.Fencing.Exec;

/// <summary>The growing pauses between two readings of a target's power.</summary>
internal sealed class Backoff
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    /// <summary>The pause that comes next.</summary>
    public TimeSpan Pause { get; private set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the pause, and doubles the one after it.</summary>
    public TimeSpan Next()
    {
        var pause = Pause;
        Pause = pause * 2 < Longest ? pause * 2 : Longest;
        return pause;
    }
}
