namespace Cluster.Fencing.Exec.External;

/// <summary>
/// The calls of an external plug-in that one action makes, within the action's deadline: the verb and the host as arguments, all
/// parameters, secrets too, in the environment, as this interface demands.
/// </summary>
internal sealed class StonithRun(StonithOptions options, ISecretSource secrets, TimeSpan deadline, CancellationToken cancellation)
{
    // Where cluster-glue keeps the helpers that its plug-ins call.
    private const string Helpers = "/usr/share/cluster-glue";

    private readonly Deadline _deadline = new(deadline);
    private SecretCleaner _cleaner = new([]);

    public string Plugin => options.PluginName;

    /// <summary>What is left of the deadline, never less than zero.</summary>
    public TimeSpan Remaining => _deadline.Remaining;

    /// <summary>Resolves every secret once, to find a bad reference when the configuration is read.</summary>
    public static void Check(StonithOptions options, ISecretSource secrets) => Environment(options, secrets, out _);

    /// <summary>Runs one verb; the plug-in is killed after <paramref name="limit"/>.</summary>
    public async Task<AgentAnswer> CallAsync(string verb, string? host, TimeSpan limit)
    {
        var environment = Environment(options, secrets, out var hidden);
        _cleaner = new SecretCleaner(hidden);
        return limit <= TimeSpan.Zero ? new AgentAnswer(null, "", "") : await AgentProcess.RunAsync(
            new AgentCommand(options.Executable, "") { Arguments = host is null ? [verb] : [verb, host], Environment = environment },
            limit,
            cancellation).ConfigureAwait(false);
    }

    /// <summary>The hosts that the plug-in says it can stop.</summary>
    public async Task<(IReadOnlyList<string> Hosts, FenceResult? Failed)> HostsAsync()
    {
        var answer = await CallAsync("gethosts", null, Remaining).ConfigureAwait(false);
        string[] hosts = answer.OutputCut ? [] : answer.Output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return answer.ExitCode != 0 ? ([], Failed("gethosts", answer))
            : hosts.Length > 0 ? (hosts, null)
            : ([], FenceResult.Failed(
                FenceFailure.Configuration, $"{Plugin} lists no hosts that it could stop. Set its parameter 'hostname' or 'hostlist'."));
    }

    /// <summary>Waits, but not past the deadline.</summary>
    public Task PauseAsync(TimeSpan wanted) => Task.Delay(_deadline.AtMost(wanted), cancellation);

    /// <summary>The failure that an answer amounts to.</summary>
    public FenceResult Failed(string verb, AgentAnswer answer) =>
        FenceResult.Failed(AnswerReader.Failure(answer), $"{Explain(verb, answer)} Try it by hand with the device's parameters in the environment.");

    /// <summary>What came of a call, in words.</summary>
    public string Explain(string verb, AgentAnswer answer)
    {
        // Some complain on standard output.
        var told = string.IsNullOrWhiteSpace(answer.Error) ? answer with { Error = answer.Output } : answer;
        return $"{Plugin} {verb} {AnswerReader.Words(told, _cleaner)}.";
    }

    private static List<KeyValuePair<string, string>> Environment(StonithOptions options, ISecretSource secrets, out List<string> hidden)
    {
        hidden = [];
        var environment = new List<KeyValuePair<string, string>>
        {
            new("PATH", $"{Helpers}:{AgentProcess.SearchPath}"),

            // What the plug-ins log may quote a password: it comes here, where it is taken out, and goes nowhere else.
            new("HA_LOGD", "no"),
            new("HA_LOGFACILITY", "none"),
            new("HA_LOGFILE", "/dev/stderr"),

            // external/ipmi would otherwise put the password into ipmitool's arguments.
            new("passwd_method", "env"),
        };
        foreach (var (name, configured) in options.Settings)
        {
            var value = configured;
            if (ExecOptions.IsSecret(name))
            {
                value = secrets.Resolve(configured);
                hidden.Add(value);
            }

            environment.Add(new(name, value));
        }

        return environment;
    }
}
