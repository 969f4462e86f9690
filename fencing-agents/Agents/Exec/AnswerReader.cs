namespace Cluster.Fencing.Exec;

/// <summary>Reads exit codes and standard error (the fence agent interface of fence-agents).</summary>
internal static class AnswerReader
{
    private const int On = 0;
    private const int Off = 2;

    // In this order: what the library says of a missing setting also names the password, and what it says of a target that stays as
    // it is also speaks of time.
    private static readonly (FenceFailure Failure, string[] Words)[] Reasons =
    [
        (FenceFailure.StillOn, ["waiting to power off"]),
        (FenceFailure.TimedOut, ["waiting to power on"]),
        (FenceFailure.Configuration,
            ["you have to", "you must", "unable to find executable", "command not found", "no module named", "parse error", "please use '-h'"]),
        (FenceFailure.Privilege, ["privilege", "permission denied", "not permitted"]),
        (FenceFailure.Authentication,
            ["password", "authentica", "unauthorized", "unauthorised", "login incorrect", "login failed", "credential", "access denied"]),
        (FenceFailure.Unreachable,
            ["unreachable", "no route", "refused", "timed out", "timeout", "not resolve", "unknown host", "name or service not known",
             "connection lost", "connection reset", "could not connect", "unable to establish"]),
        (FenceFailure.Configuration, ["not found"]),
    ];

    // What an agent prints when it stopped before it could give an order. A timeout or a lost connection may come after one.
    private static readonly string[] BeforeActing =
    [
        "unable to connect", "could not connect", "unable to establish", "connection refused", "no route", "network is unreachable",
        "not resolve", "unknown host", "name or service not known", "login failed", "login incorrect", "authentication", "unauthori",
        "access denied", "privilege", "you have to", "unable to find executable", "no module named",
    ];

    private static readonly string[] AfterActing = ["waiting to power", "verif"];

    /// <summary>Whether an order failed and may have acted first: all failures but those that clearly came before.</summary>
    public static bool IsUnfinished(AgentAnswer order)
    {
        bool Mentions(string[] words) => Array.Exists(words, word => order.Error.Contains(word, StringComparison.OrdinalIgnoreCase));
        var neverActed = order.ExitCode is 3 or 10 or 11 or 126 or 127 || Mentions(BeforeActing);
        return order is { ExitCode: not 0, NotStarted: false } && (order.WasKilled || Mentions(AfterActing) || !neverActed);
    }

    /// <summary>Whether an <c>off</c> did nothing because the target read off before it.</summary>
    public static bool SaysAlreadyOff(AgentAnswer order) => order.Output.Contains("already off", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a failure may pass. Wrong credentials that are tried again lock accounts, and a wrong setting stays wrong.</summary>
    public static bool MayPass(AgentAnswer answer) =>
        Failure(answer) is not (FenceFailure.Authentication or FenceFailure.Privilege or FenceFailure.Configuration);

    /// <summary>
    /// The power state that an answer to <c>status</c> proves. Exit code 2 means "off", but it is also what shells and interpreters
    /// end with when the agent itself is broken; so it counts only when the agent did not say "on", and either said "off" or had
    /// no complaint.
    /// </summary>
    public static PowerState Power(AgentAnswer status)
    {
        var saysOn = Says(status.Output, "on");
        var saysOff = Says(status.Output, "off");
        return status.ExitCode switch
        {
            On when !saysOff => PowerState.On,
            Off when saysOff && !saysOn => PowerState.Off,
            Off when !saysOn && string.IsNullOrWhiteSpace(status.Error) => PowerState.Off,
            _ => PowerState.Unknown,
        };
    }

    /// <summary>Why a run failed. Most agents end with 1 whatever happened, so what they wrote decides; codes are the fallback.</summary>
    public static FenceFailure Failure(AgentAnswer answer)
    {
        if (answer.NotStarted)
        {
            return FenceFailure.Configuration;
        }

        if (answer.TimedOut)
        {
            return FenceFailure.TimedOut;
        }

        // "Unable to connect/login" is said for either, and tells nothing.
        var text = answer.Error.Replace("connect/login", "", StringComparison.OrdinalIgnoreCase);
        foreach (var (failure, words) in Reasons)
        {
            if (Array.Exists(words, word => text.Contains(word, StringComparison.OrdinalIgnoreCase)))
            {
                return failure;
            }
        }

        return answer.ExitCode switch
        {
            // A status that contradicts itself ends with 2 as well.
            2 when !Says(answer.Output, "on") => FenceFailure.Configuration,
            3 or 10 => FenceFailure.Authentication,
            4 => FenceFailure.Unreachable,
            5 or 6 => FenceFailure.TimedOut,
            7 => FenceFailure.StillOn,
            11 => FenceFailure.Privilege,
            12 or 126 or 127 => FenceFailure.Configuration,
            _ => FenceFailure.Device,
        };
    }

    /// <summary>What the run said, for the operator.</summary>
    public static string Words(AgentAnswer answer, SecretCleaner cleaner)
    {
        var how = answer switch
        {
            { NotStarted: true } => "could not be started",
            { Flooded: true } => $"was killed because it printed more than {AgentOutput.FloodLength / 1024 / 1024} MB",
            { TimedOut: true } => "was killed at its deadline",
            { Signal: { } signal } => $"was killed by signal {signal} (exit code {answer.ExitCode})",
            _ => $"exited with code {answer.ExitCode}",
        };
        how += answer.Leftovers switch
        {
            0 => "",
            1 => " and left a process running, which was killed",
            _ => $" and left {answer.Leftovers} processes running, which were killed",
        };
        var said = answer.Flooded ? "" : cleaner.OneLine(Essence(answer.Error));
        return said.Length == 0 ? how : $"{how}: {said}";
    }

    // Interpreters put warnings of their own around what the agent reports as an error, and a page of calls before their own errors.
    private static string Essence(string error)
    {
        var lines = error.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var marked = lines.Where(line =>
            line.Contains("ERROR:", StringComparison.Ordinal) || line.Contains("CRITICAL:", StringComparison.Ordinal));
        return string.Join('\n', marked) is { Length: > 0 } essence ? essence
            : Array.Exists(lines, line => line.StartsWith("Traceback (", StringComparison.Ordinal)) ? lines[^1]
            : error;
    }

    // Agents built on the fencing library print "Status: ON" or "Status: OFF".
    private static bool Says(string output, string state) =>
        output.Contains($"status: {state}", StringComparison.OrdinalIgnoreCase);
}
