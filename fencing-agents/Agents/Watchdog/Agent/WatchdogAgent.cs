using System.Globalization;

namespace Cluster.Fencing.Watchdog;

/// <summary>
/// Waits until a target that is guarded by its own watchdog must have been reset by it. Safe for concurrent calls. It reaches nothing and can do nothing: all that it knows is what
/// the target said when it joined; the argument stands in <see cref="SelfFencingTime"/>.
/// </summary>
internal sealed class WatchdogAgent(WatchdogOptions options, TimeProvider time, PettingMutations mutations = PettingMutations.None) : IFenceAgent
{
    /// <inheritdoc />
    public async Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) => request.Action switch
    {
        FenceAction.Off => await WaitAsync(request, cancellation).ConfigureAwait(false),
        FenceAction.On => FenceResult.Done(
            PowerState.Unknown, $"A watchdog reboots its machine; there is nothing to switch on for {request.Target}."),
        FenceAction.Monitor => Judge(request.Target, request.SelfFencing, request.Deadline) is { } failure && request.SelfFencing is not null
            ? failure
            : FenceResult.Done(PowerState.Unknown, "There is no device to contact: the target's own watchdog stops it."),
        _ => FenceResult.Failed(FenceFailure.Configuration, $"The power state of {request.Target} can't be read from its watchdog. Use a power device."),
    };

    /// <inheritdoc />
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation)
    {
        var failure = request.SelfFencing is null ? null : Judge(request.Target, request.SelfFencing, request.OffWithin ?? TimeSpan.MaxValue);
        return Task.FromResult(new FenceProbe(
            ProbeVerdict.Unknown,
            ProbeVerdict.Unknown,
            ProbeVerdict.Unknown,
            ProbeVerdict.Unknown,
            PowerState.Unknown,
            "",
            failure?.Failure ?? FenceFailure.None,
            failure?.Detail ?? Words(request)));
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static TimeSpan GuardOf(SelfFencing known) => SelfFencingTime.Covering(known.Guard, SelfFencingTime.Guard);

    private static string Words(ProbeRequest request) => request.SelfFencing is { } guard
        ? string.Create(CultureInfo.InvariantCulture, $"The watchdog of {request.Target} stops it within {GuardOf(guard).TotalSeconds:0.###} s of the end of its lease.")
        : $"There is no device to contact; {request.Target} reports whether it has a watchdog when it joins.";

    /// <summary>Why a target can't be fenced so; null when it can.</summary>
    private FenceResult? Judge(string target, SelfFencing? known, TimeSpan deadline)
    {
        if (known is null || known.Guard <= TimeSpan.Zero)
        {
            return FenceResult.Failed(
                FenceFailure.Configuration,
                $"{target} did not report an armed watchdog when it joined, so waiting would prove nothing. Configure 'watchdog' on {target} and restart its clusterd; "
                + "this time, stop it by another device or confirm by hand that it is stopped.");
        }

        if (ExposedGuard.Explain(target, ExposedGuard.Read(known.Guard)) is { } exposure)
        {
            return FenceResult.Failed(FenceFailure.Configuration, exposure + ".");
        }

        var wait = WaitFor(known);
        return wait <= deadline ? null : FenceResult.Failed(
            FenceFailure.Configuration,
            string.Create(
                CultureInfo.InvariantCulture,
                $"The watchdog of {target} needs a wait of {wait.TotalSeconds:0.###} s, but the attempt may take only {deadline.TotalSeconds:0.###} s. Set fencing.attemptDeadline to at least "
                + $"{Math.Ceiling(wait.TotalSeconds) + 1:0} s (and the device's off timeout, if it has one), or give {target} a shorter watchdog.timeout."));
    }

    /// <summary>How long to wait for a target; the simulator waits by this too.</summary>
    internal static TimeSpan WaitFor(SelfFencing known, TimeSpan margin, PettingMutations mutations)
    {
        var wait = SelfFencingTime.Wait(known, margin);
        if (Mutants.IsOn(mutations, PettingMutations.WaitsTooShort))
        {
            wait = known.Guard / 4;
        }

        if (Mutants.IsOn(mutations, PettingMutations.IgnoresPetOnClose))
        {
            wait = known.LeaseBound + (known.Guard * 2 / 3 * known.ClockRateBound) + margin;
        }

        return wait;
    }

    private TimeSpan WaitFor(SelfFencing known) => WaitFor(known, options.Margin, mutations);

    private async Task<FenceResult> WaitAsync(FenceRequest request, CancellationToken cancellation)
    {
        var started = time.GetTimestamp();
        if (Judge(request.Target, request.SelfFencing, request.Deadline) is { } failure)
        {
            return failure;
        }

        var wait = WaitFor(request.SelfFencing!);
        for (var waited = TimeSpan.Zero; waited < wait; waited = time.GetElapsedTime(started))
        {
            // Timers may be early by a little; what counts is what the clock says. Rounded up, so that the last stretch is not a spin.
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling((wait - waited).TotalMilliseconds)), time, cancellation).ConfigureAwait(false);
        }

        return FenceResult.SelfFenced(string.Create(
            CultureInfo.InvariantCulture,
            $"Waited {wait.TotalSeconds:0.###} s: by then the watchdog of {request.Target} has reset it, which it does within {GuardOf(request.SelfFencing!).TotalSeconds:0.###} s of the end of its lease."));
    }
}
