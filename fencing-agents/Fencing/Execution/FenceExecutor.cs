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
    public async Task<FenceResult> ExecuteAsync(FenceAttempt attempt, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(attempt);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(attempt.Deadline, TimeSpan.Zero);
        var (chosen, missing) = Choose(attempt);
        if (missing is not null || chosen.Count == 0)
        {
            return FenceResult.Failed(
                FenceFailure.Configuration,
                missing ?? $"No fence device can do '{attempt.Action}' on {attempt.Target} at level {attempt.Level}. Configure a device with {attempt.Target} among its targets.");
        }

        if (attempt is { Action: FenceAction.On, IsAfterCut: true })
        {
            var (kept, unknown) = await PowerOnlyAsync(chosen, cancellation).ConfigureAwait(false);
            if (unknown is not null || kept.Count == 0)
            {
                return unknown ?? FenceResult.Done(
                    PowerState.Unknown,
                    $"{attempt.Target} was cut off and not seen off, so nothing is switched on: it may still run. It is let in when it joins anew, or by 'clusterctl unfence {attempt.Target}'.");
            }

            chosen = kept;
        }

        var results = await Task.WhenAll(chosen.Select(device => RunAsync(device, attempt, cancellation))).ConfigureAwait(false);
        return AttemptOutcome.Combine(attempt.Action, chosen, results);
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

    /// <summary>
    /// The devices that switch power. That a level's evidence was a cut means that one of its devices cut off: where none is known to, each may be the one.
    /// </summary>
    private async Task<(List<ConfiguredDevice> Kept, FenceResult? Unknown)> PowerOnlyAsync(List<ConfiguredDevice> chosen, CancellationToken cancellation)
    {
        var kept = new List<ConfiguredDevice>();
        foreach (var device in chosen)
        {
            try
            {
                if (await devices.KindOfAsync(device, cancellation).ConfigureAwait(false) != FenceAgentKind.Fabric)
                {
                    kept.Add(device);
                }
            }
            catch (FenceConfigurationException error)
            {
                return ([], FenceResult.Failed(FenceFailure.Configuration, error.Message));
            }
        }

        return (kept.Count == chosen.Count ? [] : kept, null);
    }

    private static async Task<FenceResult> RunAsync(ConfiguredDevice device, FenceAttempt attempt, CancellationToken cancellation)
    {
        using var span = FenceActivity.Begin(device, attempt);
        return FenceActivity.End(span, await RunOnceFreeAsync(device, attempt, cancellation).ConfigureAwait(false));
    }

    private static async Task<FenceResult> RunOnceFreeAsync(ConfiguredDevice device, FenceAttempt attempt, CancellationToken cancellation)
    {
        if (device.Trouble is { } trouble)
        {
            return FenceResult.Failed(FenceFailure.Configuration, trouble);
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

        if (!device.TryUse())
        {
            device.Gate.Leave();
            return FenceResult.Failed(FenceFailure.Configuration, "The device's configuration was changed at this moment. Try again.");
        }

        var request = new FenceRequest(attempt.Target, attempt.Action, remaining)
        {
            Plugs = device.PlugsOf(attempt.Target, []),
            SelfFencing = attempt.SelfFencing,
            Machine = attempt.Machines.GetValueOrDefault(device.Device.Name, KnownMachine.None),
        };
        return await DeviceRun.ExecuteAsync(device, request, cancellation).ConfigureAwait(false);
    }
}
