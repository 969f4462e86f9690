using System.Diagnostics;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>The calls of an agent that one action makes, within the action's deadline.</summary>
internal sealed class AgentRun(
    ExecOptions options,
    AgentMetadata metadata,
    ISecretSource secrets,
    FenceRequest request,
    long started,
    CancellationToken cancellation)
{
    private static readonly string?[] Device = [null];

    private SecretCleaner _cleaner = new([]);

    public AgentMetadata Metadata => metadata;

    public string Agent => options.AgentName;

    public string Target => request.Target;

    public int Retries => options.Retries;

    /// <summary>What the target is called at the device, a name for each of its supplies; empty where the device has one target only.</summary>
    public IReadOnlyList<string> Plugs { get; } = metadata.PlugParameter is null ? [] : Lines(options, options.PlugsOf(request));

    /// <summary>What is left of the deadline, never less than zero.</summary>
    public TimeSpan Remaining =>
        TimeSpan.FromTicks(Math.Max(0, (request.Deadline - Stopwatch.GetElapsedTime(started)).Ticks));

    /// <summary>Calls the agent once for one plug (null: the device as a whole); it is killed after <paramref name="limit"/>.</summary>
    public async Task<AgentAnswer> CallAsync(string action, string? plug, TimeSpan limit)
    {
        (string, string)? named = plug is not null && metadata.PlugParameter is { } parameter ? (parameter, plug) : null;
        var input = AgentInput.For(options, action, named, request.Target.Length > 0 ? request.Target : null, secrets);
        _cleaner = input.Cleaner;
        return limit <= TimeSpan.Zero
            ? new AgentAnswer(null, "", "")
            : await AgentProcess.RunAsync(new AgentCommand(options.Executable, input.Text), limit, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// The power of one plug; a failure when the answer proves none. "Off" from an agent that takes missing for off counts only when
    /// the device's own list shows that the target is there.
    /// </summary>
    public async Task<(PowerState Power, FenceResult? Failed)> PowerAsync(string? plug)
    {
        var answer = await CallAsync("status", plug, Remaining).ConfigureAwait(false);
        var power = AnswerReader.Power(answer);
        if (power == PowerState.Unknown)
        {
            return (power, Failed("status", answer));
        }

        if (power == PowerState.Off && metadata.TakesMissingForOff(options.Settings)
            && await NotListedAsync(plug).ConfigureAwait(false) is { } missing)
        {
            return (PowerState.Unknown, missing);
        }

        return (power, null);
    }

    /// <summary>The power of the target: on while one of its supplies is, off when all are.</summary>
    public async Task<(PowerState Power, FenceResult? Failed)> PowerAsync()
    {
        var together = PowerState.Off;
        foreach (var plug in PlugsOrDevice())
        {
            var (power, failed) = await PowerAsync(plug).ConfigureAwait(false);
            if (failed is not null)
            {
                return (PowerState.Unknown, failed);
            }

            together = power == PowerState.On ? PowerState.On : together;
        }

        return (together, null);
    }

    /// <summary>The plugs, or null once where the device has one target only.</summary>
    public IReadOnlyList<string?> PlugsOrDevice() => Plugs is [] ? Device : (IReadOnlyList<string?>)Plugs;

    /// <summary>The targets that the device says it has.</summary>
    public async Task<FenceTargetList> ListAsync()
    {
        if (metadata.ListAction is not { } action)
        {
            return FenceTargetList.Unsupported;
        }

        var answer = await CallAsync(action, null, Remaining).ConfigureAwait(false);
        return answer.ExitCode == 0
            ? TargetListReader.Read(answer, action == "list-status", Separator())
            : new FenceTargetList([], AnswerReader.Failure(answer), Explain(action, answer));
    }

    /// <summary>Why this agent's "off" would show nothing as the device is configured; null when it would.</summary>
    public FenceResult? RefusedForMissingAsOff() => options.AllowMissingAsOff || !metadata.TakesMissingForOff(options.Settings) ? null : FenceResult.Failed(
        FenceFailure.Configuration,
        $"{Agent} takes a target that its device does not know for one that is off, so its 'off' shows nothing. "
        + "Set 'allowMissingAsOff' to have it checked against the device's list, or use another agent.");

    /// <summary>Waits, but not past the deadline.</summary>
    public Task PauseAsync(TimeSpan wanted) => Task.Delay(wanted < Remaining ? wanted : Remaining, cancellation);

    /// <summary>The failure that an answer amounts to.</summary>
    public FenceResult Failed(string action, AgentAnswer answer) =>
        FenceResult.Failed(AnswerReader.Failure(answer), Explain(action, answer));

    /// <summary>What came of a call, in words.</summary>
    public string Explain(string action, AgentAnswer answer) =>
        $"{Agent} action '{action}'{(Target.Length > 0 ? $" for {Target}" : "")} {AnswerReader.Words(answer, _cleaner)}. "
        + "Try it by hand with the device's parameters.";

    private static IReadOnlyList<string> Lines(ExecOptions options, IReadOnlyList<string> plugs) =>
        plugs.Any(plug => plug.AsSpan().IndexOfAny('\n', '\r', '\0') >= 0)
            ? throw new FenceConfigurationException($"Fence device '{options.Device}': a plug's name contains a line break. Remove it.")
            : plugs;

    private async Task<FenceResult?> NotListedAsync(string? plug)
    {
        if (RefusedForMissingAsOff() is { } refused)
        {
            return refused;
        }

        var list = await ListAsync().ConfigureAwait(false);
        if (list.Failure != FenceFailure.None)
        {
            return FenceResult.Failed(
                list.Failure, $"{Agent} reports {Target} off, but would also if the device did not know it, and the device's list is not to be had: {list.Detail}");
        }

        return list.Targets.Any(target => target.Plug == plug || target.Alias == plug) ? null : FenceResult.Failed(
            FenceFailure.Device,
            $"{Agent} reports {Target} off only because its device does not list '{plug}'. That does not show that it is stopped: it may "
            + "have been renamed or moved. Find it, or confirm by hand that it is stopped.");
    }

    private string Separator() =>
        options.Settings.FirstOrDefault(setting => setting.Key == "separator").Value
        ?? metadata.Find("separator")?.Default
        ?? ",";
}
