using System.Diagnostics;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>The calls of an agent that one action makes, within the action's deadline.</summary>
internal sealed class AgentRun(
    AgentProfile profile,
    ISecretSource secrets,
    FenceRequest request,
    long started,
    CancellationToken cancellation)
{
    private static readonly string?[] Device = [null];

    private SecretCleaner _cleaner = new([]);
    private bool _delayed = request.SkipsDelay;

    public AgentProfile Profile => profile;

    public AgentMetadata Metadata => profile.Metadata;

    public string Agent => profile.Options.AgentName;

    public string Target => request.Target;

    public int Retries => profile.Options.Retries;

    /// <summary>What the target is called at the device, a name for each of its supplies; empty where the device has one target only.</summary>
    public IReadOnlyList<string> Plugs { get; } =
        profile.TakesPlugs ? Lines(profile.Options, profile.PlugsOf(request.Target, request.Plugs)) : [];

    /// <summary>What is left of the deadline, never less than zero.</summary>
    public TimeSpan Remaining =>
        TimeSpan.FromTicks(Math.Max(0, (request.Deadline - Stopwatch.GetElapsedTime(started)).Ticks));

    /// <summary>Calls the agent once for one plug (null: the device as a whole); it is killed after <paramref name="limit"/>.</summary>
    public async Task<AgentAnswer> CallAsync(
        string action, string? plug, TimeSpan limit, IReadOnlyList<KeyValuePair<string, string>>? overrides = null)
    {
        var input = AgentInput.For(profile.Options.Device, Parameters(action, plug, overrides ?? []), secrets);
        _cleaner = input.Cleaner;
        var command = new AgentCommand(profile.Options.Executable, input.Text)
        {
            Environment = (Metadata.Find("ip") ?? Metadata.Find("ipaddr")) is null ? ChildEnvironment.OfAgents.ForInternet : [],
        };
        return limit <= TimeSpan.Zero
            ? new AgentAnswer(null, "", "")
            : await AgentProcess.RunAsync(command, limit, cancellation).ConfigureAwait(false);
    }

    /// <summary>Runs a program that the agent itself uses. <paramref name="words"/> are its path and its arguments.</summary>
    public Task<AgentAnswer> CallToolAsync(string[] words, TimeSpan limit) =>
        AgentProcess.RunAsync(new AgentCommand(words[0], "") { Arguments = words[1..] }, limit, cancellation);

    /// <summary>Gives an order for every supply, also after one failed. The agent's <c>delay</c> is served once in an action.</summary>
    public async Task<List<AgentAnswer>> OrderAsync(string action)
    {
        var reserve = AgentTiming.Reserve(Remaining);
        var answers = new List<AgentAnswer>();
        var plugs = PlugsOrDevice();
        foreach (var plug in plugs)
        {
            var delay = action == "off" ? AgentTiming.Delay(profile) : TimeSpan.Zero;
            var skipsDelay = _delayed && delay > TimeSpan.Zero;
            var available = Remaining - reserve;
            var sleep = skipsDelay || delay > available ? TimeSpan.Zero : delay;
            var share = sleep + ((available - sleep) / (plugs.Count - answers.Count));
            answers.Add(await CallAsync(action, plug, share, skipsDelay ? [new("delay", "0")] : null).ConfigureAwait(false));
            _delayed = true;
        }

        return answers;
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

        if (power == PowerState.Off && profile.TakesMissingForOff
            && await NotListedAsync(plug).ConfigureAwait(false) is { } missing)
        {
            return (PowerState.Unknown, missing);
        }

        return (power, null);
    }

    /// <summary>The power of the target: on while one of its supplies is, off when all are.</summary>
    public async Task<FenceResult> StatusAsync()
    {
        var (anyOn, anyOff) = (false, false);
        foreach (var plug in PlugsOrDevice())
        {
            var (power, failed) = await PowerAsync(plug).ConfigureAwait(false);
            if (failed is not null)
            {
                return failed;
            }

            anyOn |= power == PowerState.On;
            anyOff |= power == PowerState.Off;
        }

        var state = !anyOn ? "off" : anyOff ? "on, with a supply off" : "on";
        return FenceResult.Done(anyOn ? PowerState.On : PowerState.Off, $"{Agent} reports {Target} {state}.") with
        {
            HasSupplyOff = anyOn && anyOff,
            CannotResume = !anyOn && request.ChecksResume && await IsShownStoppedAsync().ConfigureAwait(false),
        };
    }

    /// <summary>The plugs, or null once where the device has one target only.</summary>
    public IReadOnlyList<string?> PlugsOrDevice() => Plugs is [] ? Device : (IReadOnlyList<string?>)Plugs;

    /// <summary>The targets that the device says it has.</summary>
    public async Task<FenceTargetList> ListAsync()
    {
        if (Metadata.ListAction is not { } action)
        {
            return FenceTargetList.Unsupported;
        }

        var answer = await CallAsync(action, null, Remaining).ConfigureAwait(false);
        return answer.ExitCode == 0
            ? TargetListReader.Read(answer, action == "list-status", Separator(), profile.Settings.IsYes("use_uuid"))
            : new FenceTargetList([], AnswerReader.Failure(answer), Explain(action, answer));
    }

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

    // The output is only matched and never shown, because it may quote a session's token. Any other form proves nothing.
    private async Task<bool> IsShownStoppedAsync()
    {
        if (profile.Traits.VerboseState is not var (label, stopped) || Plugs is not [var plug])
        {
            return false;
        }

        var answer = await CallAsync("status", plug, Remaining, [new("verbose", "1")]).ConfigureAwait(false);
        return AnswerReader.Power(answer) == PowerState.Off
            && answer.Error.Split(label) is [_, .. { Length: > 0 } states]
            && Array.TrueForAll(states, state => state.StartsWith(stopped, StringComparison.Ordinal));
    }

    private async Task<FenceResult?> NotListedAsync(string? plug)
    {
        var list = await ListAsync().ConfigureAwait(false);
        if (list.Failure != FenceFailure.None)
        {
            return FenceResult.Failed(
                list.Failure, $"{Agent} reports {Target} off, but it reports unknown plugs as off too, and the device's list is not available: {list.Detail}");
        }

        return list.Targets.Any(target => target.Plug == plug || target.Alias == plug) ? null : FenceResult.Failed(
            FenceFailure.Device,
            $"{Agent} reports {Target} off only because its device does not list '{plug}'. That does not show that it is stopped: it may "
            + "have been renamed or moved. Find it, or confirm by hand that it is stopped.");
    }

    private IEnumerable<KeyValuePair<string, string>> Parameters(
        string action, string? plug, IReadOnlyList<KeyValuePair<string, string>> overrides)
    {
        List<KeyValuePair<string, string>> parameters =
        [
            .. profile.Settings.Values.Where(pair => !overrides.Any(other => other.Key == AgentMetadata.Canonical(pair.Key))),
            .. overrides,
        ];
        if (plug is not null && Metadata.PlugParameter is { } parameter)
        {
            parameters.Add(new(parameter, plug));
        }

        if (Target.Length > 0 && profile.Traits.HostParameters.Length == 0)
        {
            parameters.Add(new("nodename", profile.Traits.NodeNameIsPlug ? plug ?? Target : Target));
        }

        return parameters.Append(new("action", action));
    }

    private string Separator() => profile.Settings["separator"] ?? Metadata.Find("separator")?.Default ?? ",";
}
