using System.Diagnostics;

namespace Cluster.Fencing.Exec;

/// <summary>
/// Fences with an agent of the fence-agents kind. Success of <see cref="FenceAction.Off"/> means that the agent's <c>off</c>
/// succeeded and its own <c>status</c> said "off" afterwards. For agents that only observe, see <see cref="ObserverActions"/>.
/// </summary>
internal sealed class ExecAgent(ExecOptions options, ISecretSource secrets) : IFenceAgent
{
    // Killing a program takes time, and the result that names the cause must be there by the deadline.
    private static readonly TimeSpan LongestWindDown = TimeSpan.FromMilliseconds(200);

    private AgentProfile? _profile;
    private string? _refusal;
    private bool _checked;
    private string? _onlyTarget = options.Source.Targets is [var only] ? only : null;
    private string? _targetOnPlug = options.Source.Targets
        .FirstOrDefault(target => !options.Plugs.ContainsKey(target) && !options.Source.Plugs.ContainsKey(target));

    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) => GuardedAsync(
        request,
        run => request.Action switch
        {
            _ when !run.Profile.Switches => ObserverActions.RunAsync(run, request.Action),
            FenceAction.Off => new OffAction(run).RunAsync(),
            FenceAction.On => new OnAction(run).RunAsync(),
            FenceAction.Monitor => MonitorAsync(run),
            _ => run.StatusAsync(),
        },
        failed => failed,
        cancellation);

    /// <summary>
    /// Asks for the target's power, which takes the same way as reading an "off" back. Until that has gone well once, and after each
    /// failure, the agent is first asked to check its parameters (<c>validate-all</c>) and the device (<c>monitor</c>), where it can.
    /// </summary>
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) => GuardedAsync(
        new FenceRequest(request.Target, FenceAction.Status, request.Deadline) { Plugs = request.Plugs },
        async run => FenceProbe.From(await CheckAsync(run, request.OffWithin).ConfigureAwait(false)),
        FenceProbe.From,
        cancellation);

    /// <inheritdoc />
    public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) => GuardedAsync(
        new FenceRequest("", FenceAction.Status, deadline),
        run => run.ListAsync(),
        failed => new FenceTargetList([], failed.Failure, failed.Detail),
        cancellation);

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<T> GuardedAsync<T>(
        FenceRequest request, Func<AgentRun, Task<T>> act, Func<FenceResult, T> fail, CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            if (_profile is null)
            {
                var (metadata, failure) = await AgentDescriber.AskAsync(options.Executable, request.Deadline, cancellation).ConfigureAwait(false);
                if (failure is not null)
                {
                    return fail(failure);
                }

                var profile = new AgentProfile(options, metadata!);
                (_refusal, _profile) = (ExecRefusals.Of(profile), profile);
            }

            // A list names no target and is evidence of nothing. It helps to correct a refused device.
            // Nor is unfencing, without which the nodes of a stored device could join no lock space. But it must never
            // open what belongs to another node, which may be fenced.
            var unfences = request.Action == FenceAction.On && _profile.Kind == FenceAgentKind.Fabric;
            if (request.Target.Length > 0 && ((unfences ? null : _refusal) ?? OtherMachine(_profile, request)) is { } refusal)
            {
                return fail(FenceResult.Failed(FenceFailure.Configuration, refusal));
            }

            var windDown = request.Deadline / 20 < LongestWindDown ? request.Deadline / 20 : LongestWindDown;
            var timely = request with { Deadline = request.Deadline - windDown };
            return await act(new AgentRun(_profile, secrets, timely, started, cancellation)).ConfigureAwait(false);
        }
        catch (FenceConfigurationException error)
        {
            return fail(FenceResult.Failed(FenceFailure.Configuration, error.Message));
        }
    }

    /// <summary>
    /// A device that is one machine must not stand for two targets: the one that is off would be evidence for the other one, and the
    /// wrong one would be switched off. The topology may use a device for targets that it does not name.
    /// </summary>
    private string? OtherMachine(AgentProfile profile, FenceRequest request)
    {
        var target = request.Target;
        if (options.IsByFixedPlug(request) && (_targetOnPlug ??= target) != target)
        {
            return $"Fence device '{options.Device}' has one 'plug' but is used for both {_targetOnPlug} and {target}, "
                + "so it was not called. Set hostMap, or configure a device for each target.";
        }

        if (profile.IsOneMachine)
        {
            return (_onlyTarget ??= target) == target
                ? null
                : $"{options.AgentName} drives one machine, and fence device '{options.Device}' is used for more than one target "
                    + $"({_onlyTarget}, {target}), so it was not called. Configure a device for each.";
        }

        var plugs = profile.PlugsOf(target, request.Plugs).Select(FencePlugRules.Canonical).ToHashSet(StringComparer.Ordinal);
        var owner = profile.PlugsByTarget()
            .FirstOrDefault(entry => entry.Key != target && plugs.Overlaps(entry.Value.Select(FencePlugRules.Canonical))).Key;
        return owner is null
            ? null
            : $"Fence device '{options.Device}' would use a plug of {owner} for {target}, so it was not called. "
                + $"Name the plugs of {target} with --plug.";
    }

    private static async Task<FenceResult> MonitorAsync(AgentRun run)
    {
        if (!run.Metadata.Offers("monitor"))
        {
            return await run.StatusAsync().ConfigureAwait(false);
        }

        var answer = await run.CallAsync("monitor", run.PlugsOrDevice()[0], run.Remaining).ConfigureAwait(false);
        return answer.ExitCode == 0
            ? FenceResult.Done(PowerState.Unknown, $"{run.Agent} reached the device.")
            : run.Failed("monitor", answer);
    }

    private async Task<FenceResult> CheckAsync(AgentRun run, TimeSpan? offWithin)
    {
        if (offWithin is { } deadline && AgentTiming.Complaint(run.Profile, run.PlugsOrDevice().Count, deadline) is { } complaint)
        {
            return FenceResult.Failed(FenceFailure.Configuration, complaint);
        }

        if (!_checked && run.Metadata.Offers("validate-all"))
        {
            var answer = await run.CallAsync("validate-all", run.PlugsOrDevice()[0], run.Remaining).ConfigureAwait(false);
            if (answer.ExitCode != 0)
            {
                return answer.TimedOut ? run.Failed("validate-all", answer)
                    : FenceResult.Failed(FenceFailure.Configuration, run.Explain("validate-all", answer));
            }
        }

        if (!run.Profile.Switches)
        {
            return await ObserverActions.ProbeAsync(run).ConfigureAwait(false);
        }

        if (!_checked && await MonitorAsync(run).ConfigureAwait(false) is { Succeeded: false } failed)
        {
            return failed;
        }

        var status = await run.StatusAsync().ConfigureAwait(false);
        _checked = status.Succeeded;
        return status.Succeeded ? await new ReservationCheck(run).ProbeAsync(status).ConfigureAwait(false) : status;
    }
}
