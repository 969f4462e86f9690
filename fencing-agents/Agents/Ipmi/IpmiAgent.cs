using Cluster.Fencing.Ipmi.Identity;

namespace Cluster.Fencing.Ipmi;

/// <summary>
/// Fences by the power switch of a BMC over IPMI 2.0 (RMCP+). Each action opens a session of its own. Success of
/// <see cref="FenceAction.Off"/> means that the BMC's chassis status said "off" in that session after the order, or before any.
/// </summary>
internal sealed class IpmiAgent(IpmiOptions options, ISecretSource secrets) : IFenceAgent
{
    private static readonly TimeSpan MaxMargin = TimeSpan.FromMilliseconds(200);

    private string? _onlyTarget = options.Target;

    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        var deadline = Before(request.Deadline);
        return ConnectedAsync(
            request.Target,
            deadline,
            async bmc => await WrongMachineAsync(bmc, request).ConfigureAwait(false) ?? request.Action switch
            {
                FenceAction.Off => await SwitchAsync(bmc, request, PowerState.Off, deadline, cancellation).ConfigureAwait(false),
                FenceAction.On => await SwitchAsync(bmc, request, PowerState.On, deadline, cancellation).ConfigureAwait(false),
                FenceAction.Monitor => await MonitorAsync(bmc).ConfigureAwait(false),
                _ => await ReadAsync(bmc).ConfigureAwait(false),
            },
            failed => failed,
            cancellation);
    }

    /// <summary>
    /// Opens a session at the privilege level that switching takes, reads the power, and asks the BMC whose it is: reach, credentials,
    /// privilege and identity in one session, without effect on the target.
    /// </summary>
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) => ConnectedAsync(
        request.Target,
        Before(request.Deadline),
        async bmc =>
        {
            await bmc.RaiseAsync().ConfigureAwait(false);
            var power = await bmc.ReadPowerAsync().ConfigureAwait(false);
            var check = new MachineCheck(bmc, options, request.Target, new KnownMachine(request.KnownIdentities, "", []));
            var (seen, verdict, refusal) = await check.ProbeAsync().ConfigureAwait(false);
            return new FenceProbe(
                ProbeVerdict.Good, ProbeVerdict.Good, ProbeVerdict.Good, verdict, power, seen.ToString(),
                refusal?.Failure ?? FenceFailure.None,
                refusal?.Detail ?? $"{bmc.Name} reports power {power.ToString().ToLowerInvariant()}{(seen.IsEmpty ? "" : $" for {seen}")}.");
        },
        FenceProbe.From,
        cancellation);

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // The caller gives up at the deadline, so the cause of a failure must reach it a moment earlier.
    private static Deadline Before(TimeSpan deadline) => new(deadline - (deadline / 10 < MaxMargin ? deadline / 10 : MaxMargin));

    private async Task<T> ConnectedAsync<T>(
        string target, Deadline deadline, Func<IpmiConnection, Task<T>> act, Func<FenceResult, T> fail, CancellationToken cancellation)
    {
        if (options.Trouble is { } trouble)
        {
            return fail(FenceResult.Failed(FenceFailure.Configuration, trouble));
        }

        // One BMC that stood for two targets would be switched off for either, and be evidence for both.
        _onlyTarget ??= target;
        if (_onlyTarget != target)
        {
            return fail(FenceResult.Failed(
                FenceFailure.Configuration,
                $"{options.Bmc} belongs to {_onlyTarget}, but is also used for {target}, so no command was sent to it. Configure a device for each."));
        }

        try
        {
            using var bmc = new IpmiConnection(options, IpmiCredentials.Read(options, secrets), deadline, cancellation);
            return await act(bmc).ConfigureAwait(false);
        }
        catch (IpmiException error)
        {
            return fail(FenceResult.Failed(error.Failure, error.Message));
        }
        catch (FenceConfigurationException error)
        {
            return fail(FenceResult.Failed(FenceFailure.Configuration, error.Message));
        }
    }

    // Asked in the session of every action, before anything else: also a power state that was read counts as evidence.
    private Task<FenceResult?> WrongMachineAsync(IpmiConnection bmc, FenceRequest request) =>
        new MachineCheck(bmc, options, request.Target, request.Machine).BeforeActionAsync();

    private static async Task<FenceResult> MonitorAsync(IpmiConnection bmc)
    {
        await bmc.RaiseAsync().ConfigureAwait(false);
        return await ReadAsync(bmc).ConfigureAwait(false);
    }

    private static async Task<FenceResult> ReadAsync(IpmiConnection bmc)
    {
        var power = await bmc.ReadPowerAsync().ConfigureAwait(false);
        return FenceResult.Done(power, $"{bmc.Name} reports power {power.ToString().ToLowerInvariant()}.");
    }

    private static async Task<FenceResult> SwitchAsync(
        IpmiConnection bmc, FenceRequest request, PowerState wanted, Deadline deadline, CancellationToken cancellation)
    {
        var outcome = await PowerOrder.RunAsync(bmc, request, wanted, deadline, cancellation).ConfigureAwait(false);
        var power = outcome.Power;
        var word = wanted.ToString().ToLowerInvariant();
        if (power == wanted)
        {
            var detail = outcome switch
            {
                { Accepted: > 0 } => $"{bmc.Name} was ordered to power {word} and then reported power {word}.",
                { Refused: > 0 } => $"{bmc.Name} {outcome.Answer(word)} yet then reported power {word}.",
                _ => $"{bmc.Name} reports that the power was {word} already.",
            };
            return wanted == PowerState.Off ? FenceResult.ObservedOff(detail) : FenceResult.Done(power, detail);
        }

        return FenceResult.Failed(
            outcome.Accepted == 0 ? FenceFailure.Device : wanted == PowerState.Off ? FenceFailure.StillOn : FenceFailure.TimedOut,
            $"{bmc.Name} {outcome.Answer(word)} and still reported power "
            + $"{power.ToString().ToLowerInvariant()} after {deadline.Elapsed.TotalSeconds:0.0} s. "
            + $"Power the node {word} by hand and check the BMC.",
            power);
    }
}
