using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>
/// Carries out one attempt: one action on one target with every device of one level. Safe for concurrent calls; each device
/// does as many actions at a time as its configuration says. Which level to try, when, and how often is the caller's business.
/// </summary>
/// <param name="devices">The devices; the executor does not dispose them.</param>
public sealed class FenceExecutor(FenceDeviceSet devices)
{
    /// <summary>The levels at which the target can be fenced, ascending; empty when no device can fence it.</summary>
    public IReadOnlyList<int> Levels(string target) => devices.Levels(target);

    /// <summary>The names of the devices that fence the target at one level.</summary>
    public IReadOnlyList<string> DeviceNames(string target, int level) =>
        devices.For(target, level).Select(device => device.Name).ToArray();

    /// <inheritdoc cref="ExecuteAsync(FenceAttempt, CancellationToken)"/>
    /// <param name="target">The node's name.</param>
    /// <param name="level">One of <see cref="Levels"/>; another one is a failure of kind <see cref="FenceFailure.Configuration"/>.</param>
    /// <param name="action">What to do.</param>
    /// <param name="deadline">How long the attempt may take in all, waiting for a busy device included; more than zero.</param>
    /// <param name="cancellation">Gives the attempt up.</param>
    public Task<FenceResult> ExecuteAsync(
        string target, int level, FenceAction action, TimeSpan deadline, CancellationToken cancellation) =>
        ExecuteAsync(new FenceAttempt(target, level, action, deadline), cancellation);

    /// <summary>
    /// Runs the action on all devices of the level at the same time. Succeeds when all of them did; <see cref="FenceAction.Off"/>
    /// only when each of them also brought evidence, and then with the weakest of it. Ends at most a second after the
    /// deadline, whatever the agents do; a device whose agent has not ended stays busy until it has.
    /// </summary>
    /// <param name="attempt">What to do.</param>
    /// <param name="cancellation">Gives the attempt up.</param>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled; the outcome is unknown.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The deadline is not more than zero.</exception>
    public async Task<FenceResult> ExecuteAsync(FenceAttempt attempt, CancellationToken cancellation) =>
        (await ExecuteLevelAsync(attempt, cancellation).ConfigureAwait(false)).Result;

    /// <summary>
    /// Does what <see cref="ExecuteAsync(FenceAttempt, CancellationToken)"/> does, and also returns each device's result. For
    /// <see cref="FenceAction.Off"/> the level's <see cref="FenceAgentKind.Veto"/> devices run first; if one fails, nothing is
    /// switched. <see cref="FenceAction.Status"/> reads each of a target's plugs by itself.
    /// </summary>
    /// <param name="attempt">What to do.</param>
    /// <param name="cancellation">Gives the attempt up.</param>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled; the outcome is unknown.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The deadline is not more than zero.</exception>
    public async Task<FenceLevelResult> ExecuteLevelAsync(FenceAttempt attempt, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(attempt);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(attempt.Deadline, TimeSpan.Zero);
        var deadline = new Deadline(attempt.Deadline);
        var byDevice = new Dictionary<string, FenceResult>(StringComparer.Ordinal);
        var (chosen, missing) = Choose(attempt);
        if (missing is not null || chosen.Count == 0)
        {
            missing ??= $"No fence device can do '{attempt.Action.ToString().ToLowerInvariant()}' on {attempt.Target} at level {attempt.Level}. "
                + $"Configure a device with {attempt.Target} among its targets.";
            return new(FenceResult.Failed(FenceFailure.Configuration, missing), byDevice);
        }

        var roles = await LevelRoles.OfAsync(devices, chosen, attempt, cancellation).ConfigureAwait(false);
        if (roles.Outcome is { } outcome)
        {
            return new(outcome, byDevice);
        }

        // A level that can't succeed switches nothing off.
        if (attempt.Action == FenceAction.Off
            && chosen.Select(device => device.PlugsOf(attempt.Target, devices.Nodes).Doubt).FirstOrDefault(text => text is not null)
                is { } doubt)
        {
            return new(FenceResult.Failed(FenceFailure.Configuration, doubt), byDevice);
        }

        // A veto owes no evidence, so it is judged as a reading is.
        if (roles.Vetoes.Count > 0
            && await RunAllAsync(roles.Vetoes, FenceAction.Status).ConfigureAwait(false) is { Succeeded: false } veto)
        {
            var detail = $"Nothing was switched, because a veto device did not agree. {veto.Detail}";
            return new(FenceResult.Failed(AttemptOutcome.IsInDoubt(veto.Failure) ? FenceFailure.Device : veto.Failure, detail), byDevice);
        }

        return new(await RunAllAsync(roles.Actors, attempt.Action).ConfigureAwait(false), byDevice);

        async Task<FenceResult> RunAllAsync(List<ConfiguredDevice> group, FenceAction judgedAs)
        {
            var rest = attempt with { Deadline = deadline.Remaining };
            var results = await Task.WhenAll(group.Select(device => RunAsync(device, rest, cancellation))).ConfigureAwait(false);
            foreach (var (device, result) in group.Zip(results))
            {
                byDevice[device.Device.Name] = AttemptOutcome.Judge(judgedAs, result);
            }

            return AttemptOutcome.Combine(judgedAs, group, results);
        }
    }

    // All devices of a level must succeed, so one that is not there fails it before any other has switched anything.
    private (List<ConfiguredDevice> Chosen, string? Missing) Choose(FenceAttempt attempt)
    {
        if (attempt.Devices.Count == 0)
        {
            return (devices.Find(attempt.Target, attempt.Level).ConvertAll(devices.Healed), null);
        }

        var chosen = new List<ConfiguredDevice>();
        foreach (var name in attempt.Devices)
        {
            if (devices.Configured(name) is not { } device)
            {
                return (chosen, $"Fence device '{name}', which level {attempt.Level} of {attempt.Target} needs, is not known to this daemon. Add it, or take it out of the topology.");
            }

            if (device.Device.Disabled)
            {
                return (chosen, $"Fence device '{name}', which level {attempt.Level} of {attempt.Target} needs, is disabled. Enable it, or take it out of the topology.");
            }

            chosen.Add(devices.Healed(device));
        }

        return (chosen, null);
    }

    private async Task<FenceResult> RunAsync(ConfiguredDevice device, FenceAttempt attempt, CancellationToken cancellation)
    {
        using var span = FenceActivity.Begin(device, attempt);
        return FenceActivity.End(span, await RunOnceFreeAsync(device, attempt, cancellation).ConfigureAwait(false));
    }

    private async Task<FenceResult> RunOnceFreeAsync(ConfiguredDevice device, FenceAttempt attempt, CancellationToken cancellation)
    {
        if (device.Trouble is { } trouble && !(device.IsRefused && attempt.Action == FenceAction.On))
        {
            return FenceResult.Failed(FenceFailure.Configuration, trouble);
        }

        if (attempt.Action == FenceAction.Off && attempt.HeardCrash.Contains(device.Device.Name))
        {
            // The next notice comes 10 s later by default, and not at all if the dump is written by then.
            return FenceResult.SelfFenced($"The crash kernel of {attempt.Target} sent its message while the node was suspect.");
        }

        var started = Stopwatch.GetTimestamp();
        var time = device.Device.TimeFor(attempt.Action, attempt.Deadline);
        if (!await device.Gate.EnterAsync(time, DeviceRun.ProbeGrace, cancellation).ConfigureAwait(false))
        {
            return FenceResult.Failed(
                FenceFailure.TimedOut,
                $"The device was busy with another action for all of the {time.TotalSeconds:0.###} s. Try again.");
        }

        var remaining = time - Stopwatch.GetElapsedTime(started);
        if (remaining <= TimeSpan.Zero)
        {
            device.Gate.Leave();
            return FenceResult.Failed(FenceFailure.TimedOut, "The device became free only when the deadline had passed. Try again.");
        }

        var (plugs, doubt) = device.PlugsOf(attempt.Target, devices.Nodes);
        if (doubt is not null)
        {
            device.Gate.Leave();
            return FenceResult.Failed(FenceFailure.Configuration, doubt);
        }

        if (!device.TryUse())
        {
            device.Gate.Leave();
            return FenceResult.Failed(FenceFailure.Configuration, "The device's configuration has just changed. Try again.");
        }

        var request = new FenceRequest(attempt.Target, attempt.Action, remaining)
        {
            Plugs = plugs,
            SelfFencing = attempt.SelfFencing,
            Operation = attempt.Operation,
            SkipsDelay = attempt.SkipsDelay,
            MayOrder = attempt.MayOrder,
            Machine = attempt.Machines.GetValueOrDefault(device.Device.Name, KnownMachine.None),
        };
        return await DeviceRun.ExecuteAsync(device, request, cancellation).ConfigureAwait(false);
    }
}
