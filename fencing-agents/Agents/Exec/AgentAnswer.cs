namespace Cluster.Fencing.Exec;

/// <summary>What came of one run of an agent.</summary>
/// <param name="ExitCode">The exit code; null when it was killed or could not be started.</param>
/// <param name="Output">Standard output, the middle cut out where it is long.</param>
/// <param name="Error">Standard error, likewise, or why it could not be started.</param>
internal sealed record AgentAnswer(int? ExitCode, string Output, string Error)
{
    private const int SignalBase = 128;
    private const int LastSignal = 64;

    public bool TimedOut => ExitCode is null && !NotStarted && !Flooded;

    public bool NotStarted { get; init; }

    /// <summary>It was killed because it printed more than any agent has to say.</summary>
    public bool Flooded { get; init; }

    /// <summary>Whether <see cref="Output"/> is not all that it printed.</summary>
    public bool OutputCut { get; init; }

    /// <summary>How many processes it left running when it ended; they were killed.</summary>
    public int Leftovers { get; init; }

    /// <summary>The signal that ended it, or ended what it ran and passed on; null when none did.</summary>
    public int? Signal => ExitCode > SignalBase && ExitCode <= SignalBase + LastSignal ? ExitCode - SignalBase : null;
}
