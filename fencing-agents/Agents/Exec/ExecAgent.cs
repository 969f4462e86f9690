using System.Diagnostics;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>
/// Fences with an agent of the fence-agents kind. Success of <see cref="FenceAction.Off"/> means that the agent's own <c>status</c>
/// said "off" afterwards; what <c>off</c> ended with is not taken for proof.
/// </summary>
internal sealed class ExecAgent(ExecOptions options, ISecretSource secrets) : IFenceAgent
{
    private AgentMetadata? _metadata;
    private bool _checked;
    private string? _onlyTarget;
    private string? _targetOnPlug;

    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) => GuardedAsync(
        request,
        run => request.Action switch
        {
            FenceAction.Off => new SwitchAction(run, PowerState.Off).RunAsync(),
            FenceAction.On => new SwitchAction(run, PowerState.On).RunAsync(),
            FenceAction.Monitor => MonitorAsync(run),
            _ => StatusAsync(run),
        },
        failed => failed,
        cancellation);

    /// <summary>
    /// Asks for the target's power, which takes the same way as reading an "off" back. Until that has gone well once, and after each
    /// failure, the agent is first asked to check its parameters (<c>validate-all</c>) and the device (<c>monitor</c>), where it can.
    /// </summary>
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) => GuardedAsync(
        new FenceRequest(request.Target, FenceAction.Status, request.Deadline) { Plugs = request.Plugs },
        async run => FenceProbe.From(await CheckAsync(run).ConfigureAwait(false)),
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
            if (_metadata is null)
            {
                (_metadata, var failure) = await AgentDescriber.AskAsync(options.Executable, request.Deadline, cancellation).ConfigureAwait(false);
                if (failure is not null)
                {
                    return fail(failure);
                }
            }

            if (!_metadata!.CanObserve)
            {
                return fail(FenceResult.Failed(
                    FenceFailure.Configuration,
                    $"{options.AgentName} has no action 'status', so nothing could show that {request.Target} is stopped. Use another agent."));
            }

            if (OtherMachine(request) is { } other)
            {
                return fail(other);
            }

            return await act(new AgentRun(options, _metadata, secrets, request, started, cancellation)).ConfigureAwait(false);
        }
        catch (FenceConfigurationException error)
        {
            return fail(FenceResult.Failed(FenceFailure.Configuration, error.Message));
        }
    }

    /// <summary>
    /// A device that is one machine must not stand for two targets: the one that is off would be evidence for the other one, and the
    /// wrong one would be switched off.
    /// </summary>
    private FenceResult? OtherMachine(FenceRequest request)
    {
        var target = request.Target;
        if (target.Length > 0 && options.IsByFixedPlug(request) && (_targetOnPlug ??= target) != target)
        {
            return FenceResult.Failed(
                FenceFailure.Configuration,
                $"Fence device '{options.Device}' has one 'plug' and is asked for {_targetOnPlug} and for {target}, so nothing was asked of it. Write hostMap, or make a device of each.");
        }

        if (!_metadata!.IsSingleTarget(options.Settings) || target.Length == 0)
        {
            return null;
        }

        _onlyTarget ??= target;
        return options.Targets.Count <= 1 && _onlyTarget == target ? null : FenceResult.Failed(
            FenceFailure.Configuration,
            $"{options.AgentName} drives one machine, and fence device '{options.Device}' is asked for more than one target "
            + $"({string.Join(", ", options.Targets.Append(_onlyTarget).Append(target).Distinct(StringComparer.Ordinal))}), so nothing was asked of it. Configure a device for each.");
    }

    private static async Task<FenceResult> StatusAsync(AgentRun run)
    {
        var (power, failed) = await run.PowerAsync().ConfigureAwait(false);
        return failed ?? FenceResult.Done(power, $"{run.Agent} reports {run.Target} {power.ToString().ToLowerInvariant()}.");
    }

    private static async Task<FenceResult> MonitorAsync(AgentRun run)
    {
        if (!run.Metadata.Offers("monitor"))
        {
            return await StatusAsync(run).ConfigureAwait(false);
        }

        var answer = await run.CallAsync("monitor", run.PlugsOrDevice()[0], run.Remaining).ConfigureAwait(false);
        return answer.ExitCode == 0
            ? FenceResult.Done(PowerState.Unknown, $"{run.Agent} reached the device.")
            : run.Failed("monitor", answer);
    }

    private async Task<FenceResult> CheckAsync(AgentRun run)
    {
        if (!_checked && run.Metadata.Offers("validate-all"))
        {
            var answer = await run.CallAsync("validate-all", run.PlugsOrDevice()[0], run.Remaining).ConfigureAwait(false);
            if (answer.ExitCode != 0)
            {
                return answer.TimedOut ? run.Failed("validate-all", answer)
                    : FenceResult.Failed(FenceFailure.Configuration, run.Explain("validate-all", answer));
            }
        }

        if (!_checked && await MonitorAsync(run).ConfigureAwait(false) is { Succeeded: false } failed)
        {
            return failed;
        }

        var status = await StatusAsync(run).ConfigureAwait(false);
        _checked = status.Succeeded;
        return status;
    }
}
