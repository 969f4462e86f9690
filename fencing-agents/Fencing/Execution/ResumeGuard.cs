namespace Cluster.Fencing;

/// <summary>
/// Switches off through a device that reports a suspended machine as off. Agents do nothing to a machine that reads off, and it
/// could resume with locks that others hold by then (S3). So only an order that took it from on to off is evidence.
/// </summary>
internal static class ResumeGuard
{
    private static readonly string[] s_words = ["trust", "wait", "confirm", "cycle"];

    /// <summary>The parameter by which a device overrides its agent's <see cref="AlreadyOff"/>.</summary>
    public static FenceParameter Parameter { get; } = new(
        "alreadyOff",
        Required: false,
        Secret: false,
        "trust",
        "If the node reads off before the order: trust that, wait for the tolerance first, have an operator confirm it, "
        + "or cycle it (on, then off). Use confirm or cycle if a suspended machine reads off.")
    {
        Type = FenceParameterType.Choice,
        Choices = s_words,
    };

    /// <summary>The device's choice; null if it has made none. A wrong word is reported by <see cref="Check"/>.</summary>
    public static AlreadyOff? Declared(FenceDevice? device) =>
        Enum.TryParse(device?.Parameters.GetValueOrDefault(Parameter.Name), ignoreCase: true, out AlreadyOff rule) ? rule : null;

    /// <exception cref="FenceConfigurationException">The parameter has an unknown value.</exception>
    public static void Check(FenceParameterReader read) => read.OneOf(Parameter.Name, s_words);

    public static bool MayResume(AlreadyOff rule) => rule is AlreadyOff.Confirm or AlreadyOff.Cycle;

    public static FenceResult Refusal(string target) => FenceResult.Failed(
        FenceFailure.NeedsHuman,
        $"{target} read off before it was switched, but this device reports a suspended machine as off too. "
        + $"Make sure that it is powered off and has no saved state, then confirm that: clusterctl confirm {target}. "
        + "The device's parameter 'alreadyOff' can automate this for later failures.");

    public static async Task<FenceResult> ExecuteAsync(
        ConfiguredDevice device, FenceRequest request, AlreadyOff rule, CancellationToken cancellation)
    {
        if (request.Action != FenceAction.Off || !MayResume(rule))
        {
            return await ObserveAsync(device, request, cancellation).ConfigureAwait(false);
        }

        var deadline = new Deadline(request.Deadline);
        var before = await RunAsync(FenceAction.Status).ConfigureAwait(false);
        if (before is { Succeeded: true, Power: PowerState.Off, CannotResume: true })
        {
            return FenceResult.ObservedOff($"{before.Detail} It is powered off, not suspended.");
        }

        if (before is { Succeeded: true, Power: PowerState.Off } && device.Stops.Covers(request))
        {
            return FenceResult.ObservedOff($"{before.Detail} An earlier attempt of this operation took it from on to off.");
        }

        if (before is { Succeeded: true, Power: PowerState.Off } && rule == AlreadyOff.Cycle)
        {
            var on = await RunAsync(FenceAction.On).ConfigureAwait(false);
            before = on is { Succeeded: true, Power: not PowerState.On }
                ? await RunAsync(FenceAction.Status).ConfigureAwait(false)
                : on;
        }

        if (!before.Succeeded || before.Power == PowerState.Off)
        {
            return before.Succeeded ? Refusal(request.Target) : before;
        }

        // What may run is stopped in any case. But each of several plugs may be the suspended machine.
        var off = await RunAsync(FenceAction.Off).ConfigureAwait(false);
        var wasOn = before is { Power: PowerState.On, HasSupplyOff: false };
        if (wasOn && off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff, Power: PowerState.Off })
        {
            device.Stops.Remember(request);
        }

        return !off.Succeeded || wasOn ? off : Refusal(request.Target);

        Task<FenceResult> RunAsync(FenceAction action) => deadline.Remaining is var left && left > TimeSpan.Zero
            ? ObserveAsync(
                device,
                request with { Action = action, Deadline = left, ChecksResume = action == FenceAction.Status },
                cancellation)
            : Task.FromResult(FenceResult.Failed(FenceFailure.TimedOut, "No time was left for the order. Raise --off-timeout."));
    }

    private static async Task<FenceResult> ObserveAsync(
        ConfiguredDevice device, FenceRequest request, CancellationToken cancellation)
    {
        // Before the order, because one that fails may still start the machine.
        if (request.Action == FenceAction.On)
        {
            device.Stops.Forget(request.Target);
        }

        var result = await SupplyReading.ExecuteAsync(device.Agent!, request, cancellation).ConfigureAwait(false);
        if (result.Power == PowerState.On)
        {
            device.Stops.Forget(request.Target);
        }

        return result;
    }
}
