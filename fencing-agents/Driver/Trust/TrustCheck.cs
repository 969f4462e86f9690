using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Before an attempt switches anything off: whether each device's "off" would be evidence (S9). A device that has not yet been
/// seen to report the target as on is asked now, because afterwards it can't be. The core judges the outcome again.
/// </summary>
internal sealed class TrustCheck(NodeRuntime runtime, FenceOrder order)
{
    private readonly List<DeviceUse> _uses = [];

    // For each device whose agent does not ask before its order: how long that agent will take to send it.
    private readonly ConcurrentBag<TimeSpan> _leads = [];

    /// <summary>Whether an order that goes out within <paramref name="lead"/> takes effect within this node's turn.</summary>
    public Task<bool> MayOrderAsync(TimeSpan lead, CancellationToken cancellation) =>
        runtime.ReadAsync((node, now) => node.OrderReachedDevices(order, now, lead), cancellation);

    /// <returns>Why the attempt must not begin; null if it may.</returns>
    public async Task<FenceLevelResult?> RunAsync(
        DeviceSource source, FenceAttempt attempt, IReadOnlyList<string> devices, CancellationToken cancellation)
    {
        if (order.Operation == default
            && await CutCheck.RefuseInRaceAsync(source, devices, cancellation).ConfigureAwait(false) is { } cut)
        {
            return new FenceLevelResult(cut, new Dictionary<string, FenceResult>());
        }

        (DeviceUse? Use, FenceResult? Refusal)[] checks =
            await Task.WhenAll(devices.Select(device => CheckAsync(source, attempt, device, cancellation))).ConfigureAwait(false);
        _uses.AddRange(checks.Select(check => check.Use).OfType<DeviceUse>());
        Dictionary<string, FenceResult> refusals = devices.Zip(checks)
            .Where(pair => pair.Second.Refusal is not null)
            .ToDictionary(pair => pair.First, pair => pair.Second.Refusal!, StringComparer.Ordinal);
        if (refusals.Count == 0)
        {
            bool isLate = !_leads.IsEmpty && !await MayOrderAsync(_leads.Max(), cancellation).ConfigureAwait(false);
            return isLate ? new FenceLevelResult(FenceResult.Failed(FenceFailure.Unreachable, LateOrder.Detail), refusals) : null;
        }

        string detail = string.Join(' ', refusals.Select(pair => $"{pair.Key}: {pair.Value.Detail}"));
        return new FenceLevelResult(FenceResult.Failed(refusals.First().Value.Failure, detail), refusals);
    }

    /// <summary>The devices that read a state, with what became of their orders.</summary>
    public async Task<IReadOnlyList<DeviceUse>> UsesAfterAsync(
        DeviceSource source, FenceLevelResult? level, CancellationToken cancellation) =>
        await Task.WhenAll(_uses.Select(use => KeepUnseenAsync(After(use, source, level), cancellation))).ConfigureAwait(false);

    private DeviceUse After(DeviceUse use, DeviceSource source, FenceLevelResult? level)
    {
        FenceResult? result = level?.ByDevice.GetValueOrDefault(use.Key.Name);
        bool isCutShort = use.OffMustFinish && result is not null && AttemptOutcome.IsInDoubt(result.Failure);

        // If the device was changed meanwhile, the reading and the order may have gone to different machines.
        DeviceKey now = source.KeyOf(use.Key.Name, order.Target) ?? use.Key;
        return use with
        {
            Key = now,
            WasSeenOn = use.WasSeenOn && now == use.Key,
            WasSeenOff = use.WasSeenOff && now == use.Key,
            IsOffUnfinished = result?.IsOffUnfinished == true || isCutShort,
        };
    }

    /// <summary>
    /// Where an agent reads real power, one supply that reads on ends the doubt of an unfinished off. A device that has never
    /// shown every supply on must not get that lighter test by failing an order, so it keeps the doubt that it has.
    /// </summary>
    private async Task<DeviceUse> KeepUnseenAsync(DeviceUse use, CancellationToken cancellation)
    {
        if (use is not { IsOffUnfinished: true, OffMustFinish: false, WasSeenOn: false })
        {
            return use;
        }

        Distrust? distrust =
            await runtime.ReadAsync((node, _) => node.DistrustOf(order, use), cancellation).ConfigureAwait(false);
        return use with { IsOffUnfinished = distrust is not { EndsWhenSeenOn: true, IsUnfinishedOff: false } };
    }

    /// <summary>Where an identity could settle it, the device is asked again: its last probe may have failed.</summary>
    private static async Task<FenceResult?> UnboundAsync(
        DeviceSource source, FenceAttempt attempt, string device, CancellationToken cancellation)
    {
        string target = attempt.Target;
        string? doubt = source.UnboundOf(device, target, source.Paths.FindingOf(device, target)?.Probe);
        if (doubt is null || source.Paths.MachineOf(device, target).Identities.Count == 0)
        {
            return doubt is null ? null : FenceResult.Failed(FenceFailure.Unbound, doubt);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(attempt.Deadline / 4);
        FenceProbe? probe;
        try
        {
            probe = (await source.Paths.ProbeAsync(device, target, limit.Token).ConfigureAwait(false))?.Probe;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return FenceResult.Failed(FenceFailure.Unreachable, "It did not report its machine's identity in time. Check it.");
        }

        return source.UnboundOf(device, target, probe) is not { } still ? null
            : probe is { IsSound: false } ? FenceResult.Failed(probe.Failure, probe.Detail)
            : FenceResult.Failed(FenceFailure.Unbound, still);
    }

    private async Task<(DeviceUse? Use, FenceResult? Refusal)> CheckAsync(
        DeviceSource source, FenceAttempt attempt, string device, CancellationToken cancellation)
    {
        if (source.KeyOf(device, attempt.Target) is not { } key)
        {
            return (null, FenceResult.Failed(FenceFailure.Configuration, "It is not known to this daemon. Add it."));
        }

        FenceAgentDescription about;
        try
        {
            about = await source.DescribeAsync(device, attempt.Target, cancellation).ConfigureAwait(false);
        }
        catch (FenceConfigurationException error)
        {
            return (null, FenceResult.Failed(FenceFailure.Configuration, error.Message));
        }

        var use = new DeviceUse(key) { OffMustFinish = about.OffMustFinish };
        if (order.IsInTurn && about.Kind == FenceAgentKind.SelfFencing)
        {
            // A poison pill is written at once, and resets its target whatever is heard of that afterwards.
            _leads.Add(TimeSpan.Zero);
        }

        if (!DeviceSource.ReadsState(about))
        {
            // Should it claim to have read a state all the same, the core will find that unearned.
            return (about.Kind == FenceAgentKind.Veto ? null : use, null);
        }

        if (await UnboundAsync(source, attempt, device, cancellation).ConfigureAwait(false) is { } unbound)
        {
            return (use, unbound);
        }

        // Agents retry until their deadline. A device that got its order only then would act in the peer's turn (L9).
        if (order.IsInTurn && about is { Kind: FenceAgentKind.Power, AsksBeforeOrder: false })
        {
            long began = Stopwatch.GetTimestamp();
            FenceResult answer = await ReadAsync(attempt.Deadline / 2).ConfigureAwait(false);
            if (answer.Failure is FenceFailure.Unreachable or FenceFailure.TimedOut)
            {
                return (use, FenceResult.Failed(FenceFailure.Unreachable, $"{answer.Detail} It got no order to switch off."));
            }

            // The agent logs in and reads the state again before its order.
            if (answer.Succeeded)
            {
                _leads.Add(Stopwatch.GetElapsedTime(began));
            }
        }

        (Distrust? distrust, ReadingStart? start, bool isRetiring) = await runtime.ReadAsync(
            (node, _) => (
                node.DistrustOf(order, use),
                node.BeginReading(key, attempt.Target),
                node.State.FindNode(attempt.Target) is { IsRetiring: true }),
            cancellation).ConfigureAwait(false);
        if (distrust is null)
        {
            // Afterwards, a worker that was shut down on purpose looks like one that this attempt has switched off.
            bool isOff = isRetiring && about.Kind == FenceAgentKind.Power
                && await ReadAsync(attempt.Deadline / 4).ConfigureAwait(false) is { Succeeded: true, Power: PowerState.Off };
            return (use with { WasSeenOff = isOff }, null);
        }

        FenceResult refusal = FenceResult.Failed(FenceDriver.FailureOf(distrust), distrust.Detail);
        if (!distrust.EndsWhenSeenOn || start is null)
        {
            return (use, refusal);
        }

        FenceResult status = await ReadAsync(attempt.Deadline / 2).ConfigureAwait(false);
        if (status is { Succeeded: true, Power: PowerState.On, HasSupplyOff: false })
        {
            runtime.DeviceSeenOn(start);

            // If this node dies after the order, its successor finds the target off and has only the ledger to go by.
            // One of two nodes that acts on its own intent can commit nothing.
            TimeSpan limit = order.Operation == default ? TimeSpan.Zero : attempt.Deadline / 4;
            await Settling.WaitAsync(runtime, start, limit, cancellation).ConfigureAwait(false);
            return (use with { WasSeenOn = true }, null);
        }

        // The former order got as far as one supply, and the node runs on the other: it must still be stopped. Where the agent
        // reads real power, a whole new order that succeeds is evidence.
        if (distrust.IsUnfinishedOff && status is { Succeeded: true, Power: PowerState.On })
        {
            return (use with { WasSeenOn = !use.OffMustFinish }, null);
        }

        // An agent that can't tell the power still gets its order; it may prove the stop by other means.
        return (use, !status.Succeeded ? status : status.Power == PowerState.Unknown ? null : refusal);

        async Task<FenceResult> ReadAsync(TimeSpan deadline)
        {
            FenceAttempt reading = attempt with { Action = FenceAction.Status, Devices = [device], Deadline = deadline };
            FenceLevelResult level = await source.Executor.ExecuteLevelAsync(reading, cancellation).ConfigureAwait(false);
            return level.ByDevice.GetValueOrDefault(device) ?? level.Result;
        }
    }
}
