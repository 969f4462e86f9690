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

    /// <summary>Whether it was started and did not come to its own end.</summary>
    public bool WasKilled => TimedOut || Flooded || Signal is not null;

    /// <summary>Of the answers to one order for several supplies, the one that speaks for all.</summary>
    public static AgentAnswer Worst(IEnumerable<AgentAnswer> answers) => answers.MaxBy(answer =>
        answer.WasKilled ? 4 : AnswerReader.IsUnfinished(answer) ? 3 : answer.ExitCode != 0 ? 2 : AnswerReader.SaysAlreadyOff(answer) ? 1 : 0)!;
}
