namespace Cluster.Fencing.Exec.External;

/// <summary>
/// Fences with an external plug-in of cluster-glue. These plug-ins have no verb for the power of a target: their <c>status</c> is the
/// device's health, and an <c>off</c> that ends well tells that the order was given. So success of <see cref="FenceAction.Off"/> means
/// that another agent, configured beside the plug-in, observed the target to be off; without one a person has to look.
/// </summary>
internal sealed class StonithAgent(StonithOptions options, ISecretSource secrets, IFenceAgent? verifier) : IFenceAgent
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    // What the order may not use up, so that there is time left to look.
    private static readonly TimeSpan LongestReserve = TimeSpan.FromSeconds(5);

    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) => GuardedAsync(
        request.Deadline,
        run => request.Action switch
        {
            FenceAction.Off => SwitchAsync(run, request, PowerState.Off, cancellation),
            FenceAction.On => SwitchAsync(run, request, PowerState.On, cancellation),
            FenceAction.Monitor => MonitorAsync(run, request),
            _ => StatusAsync(run, request, cancellation),
        },
        failed => failed,
        cancellation);

    /// <summary>Asks the plug-in for its hosts and the device's health, and the verifier for the target's power.</summary>
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation)
    {
        var asked = new FenceRequest(request.Target, FenceAction.Status, request.Deadline) { Plugs = request.Plugs };
        return GuardedAsync(
            request.Deadline,
            async run =>
            {
                var monitored = await MonitorAsync(run, asked).ConfigureAwait(false);
                return FenceProbe.From(
                    monitored.Succeeded ? await StatusAsync(run, asked, cancellation).ConfigureAwait(false) : monitored);
            },
            FenceProbe.From,
            cancellation);
    }

    /// <inheritdoc />
    public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) => GuardedAsync(
        deadline,
        async run =>
        {
            var (hosts, failed) = await run.HostsAsync().ConfigureAwait(false);
            return failed is null
                ? new FenceTargetList([.. hosts.Select(host => new FenceTarget(host, "", PowerState.Unknown))], FenceFailure.None, $"{run.Plugin} lists {hosts.Count} hosts.")
                : new FenceTargetList([], failed.Failure, failed.Detail);
        },
        failed => new FenceTargetList([], failed.Failure, failed.Detail),
        cancellation);

    /// <inheritdoc />
    public ValueTask DisposeAsync() => verifier?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<T> GuardedAsync<T>(
        TimeSpan deadline, Func<StonithRun, Task<T>> act, Func<FenceResult, T> fail, CancellationToken cancellation)
    {
        try
        {
            return await act(new StonithRun(options, secrets, deadline, cancellation)).ConfigureAwait(false);
        }
        catch (FenceConfigurationException error)
        {
            return fail(FenceResult.Failed(FenceFailure.Configuration, error.Message));
        }
    }

    /// <summary>
    /// A plug-in for one host takes any name for that host: one that it does not list would stop another machine than the target.
    /// </summary>
    private async Task<(IReadOnlyList<string> Arguments, FenceResult? Failed)> ResolveAsync(StonithRun run, FenceRequest request)
    {
        if (options.Refusal is { } refusal)
        {
            throw new FenceConfigurationException(refusal);
        }

        // The topology may use a device for a target that it does not name, and that goes by its own name then.
        var owners = options.HostsOf(request).SelectMany(host => options.Owners?[host] ?? []);
        if (owners.FirstOrDefault(owner => owner != request.Target) is { } other)
        {
            throw new FenceConfigurationException(
                $"Fence device '{options.Device}' would use the host of {other} for {request.Target}, "
                + $"so it was not called. Name the host of {request.Target} in 'hostMap'.");
        }

        return await new StonithHosts(options, run, request.Target).ResolveAsync(options.HostsOf(request)).ConfigureAwait(false);
    }

    private async Task<FenceResult> MonitorAsync(StonithRun run, FenceRequest request)
    {
        if (await ResolveAsync(run, request).ConfigureAwait(false) is (_, { } missing))
        {
            return missing;
        }

        var answer = await run.CallAsync("status", null, run.Remaining).ConfigureAwait(false);
        return answer.ExitCode == 0
            ? FenceResult.Done(PowerState.Unknown, $"{run.Plugin} reports that its device is healthy.")
            : run.Failed("status", answer);
    }

    // The health of the device tells nothing of the target.
    private async Task<FenceResult> StatusAsync(StonithRun run, FenceRequest request, CancellationToken cancellation) => verifier is null
        ? FenceResult.Done(
            PowerState.Unknown, $"{run.Plugin} cannot read the power state of {request.Target}, and no verify.agent is set: an operator must confirm each 'off'.")
        : await LookAsync(run, request, cancellation).ConfigureAwait(false);

    private Task<FenceResult> LookAsync(StonithRun run, FenceRequest request, CancellationToken cancellation) => run.Remaining <= TimeSpan.Zero
        ? Task.FromResult(FenceResult.Failed(FenceFailure.TimedOut, "No time was left to read the target's power state."))
        : verifier!.ExecuteAsync(
            new FenceRequest(request.Target, FenceAction.Status, run.Remaining) { ChecksResume = request.ChecksResume },
            cancellation);

    private async Task<FenceResult> SwitchAsync(StonithRun run, FenceRequest request, PowerState wanted, CancellationToken cancellation)
    {
        var (hosts, missing) = await ResolveAsync(run, request).ConfigureAwait(false);
        if (missing is not null)
        {
            return missing;
        }

        var verb = wanted == PowerState.Off ? "off" : "on";
        var quarter = run.Remaining / 4;
        var reserve = quarter < LongestReserve ? quarter : LongestReserve;
        var answers = new List<AgentAnswer>();
        for (var at = 0; at < hosts.Count; at++)
        {
            answers.Add(await run.CallAsync(verb, hosts[at], (run.Remaining - reserve) / (hosts.Count - at)).ConfigureAwait(false));
        }

        var ordered = AgentAnswer.Worst(answers);
        if (wanted == PowerState.Off && ordered.ExitCode != 0)
        {
            // The verifying agent does not overrule a failed order. Some plug-ins complain on standard output.
            var told = ordered with { Error = ordered.Error + ordered.Output };
            return run.Failed(verb, ordered) with { IsOffUnfinished = AnswerReader.IsUnfinished(told) };
        }

        return verifier is null
            ? Unverified(run, request, wanted, ordered)
            : await VerifyAsync(run, request, wanted, ordered, cancellation).ConfigureAwait(false);
    }

    private static FenceResult Unverified(StonithRun run, FenceRequest request, PowerState wanted, AgentAnswer ordered)
    {
        if (ordered.ExitCode != 0)
        {
            return run.Failed(wanted == PowerState.Off ? "off" : "on", ordered);
        }

        return wanted == PowerState.On
            ? FenceResult.Done(PowerState.Unknown, $"{run.Plugin} was ordered to switch {request.Target} on; it cannot verify the result.")
            : FenceResult.Failed(
                FenceFailure.NeedsHuman,
                $"{run.Plugin} was ordered to switch {request.Target} off and reported no error, but it cannot verify that the target is off. "
                + "Check that it is and confirm it, or set verify.agent.");
    }

    private async Task<FenceResult> VerifyAsync(
        StonithRun run, FenceRequest request, PowerState wanted, AgentAnswer ordered, CancellationToken cancellation)
    {
        var word = wanted == PowerState.Off ? "off" : "on";
        FenceResult? before = null;
        while (true)
        {
            var seen = await LookAsync(run, request, cancellation).ConfigureAwait(false);

            // A last look that the deadline cut short tells less than the one before.
            seen = before is not null && seen.Failure == FenceFailure.TimedOut ? before : seen;
            before = seen.Succeeded ? seen : before;
            if (seen.Succeeded && seen.Power == wanted)
            {
                var order = ordered.ExitCode == 0 ? $"{run.Plugin} was ordered to switch {request.Target} {word}; then" : $"{run.Explain(word, ordered)} Yet";
                return wanted == PowerState.Off
                    ? FenceResult.ObservedOff($"{order} {seen.Detail}")
                    : FenceResult.Done(PowerState.On, $"{order} {seen.Detail}");
            }

            if (ordered.ExitCode != 0)
            {
                return run.Failed(word, ordered) with { Power = seen.Power };
            }

            if (run.Remaining <= Pause)
            {
                return seen.Succeeded
                    ? FenceResult.Failed(
                        wanted == PowerState.Off ? FenceFailure.StillOn : FenceFailure.TimedOut,
                        $"{run.Plugin} was ordered to switch {request.Target} {word} and reported no error, but when time ran out {seen.Detail} "
                        + $"Switch it {word} by hand and check the device.",
                        seen.Power)
                    : seen with { Detail = $"{run.Plugin} was ordered to switch {request.Target} {word}, and it could not be verified: {seen.Detail}" };
            }

            await run.PauseAsync(Pause).ConfigureAwait(false);
        }
    }
}
