using Cluster.Membership;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Puts the core's questions about a silent node to its devices. A question runs as a probe does, on the device's second agent,
/// so any action cancels it. The core judges the answers.
/// </summary>
internal sealed class DeviceInquiry
{
    private static readonly TimeSpan s_busyPause = TimeSpan.FromMilliseconds(20);

    // fence_kdump binds its port exclusively, and devices usually share the default one.
    private readonly DeviceGate _listening = new(FenceDevice.MostAtOnce);

    public async Task<IReadOnlyList<DeviceAnswer>> AskAsync(
        DeviceSource source, PowerQuestion question, IReadOnlyList<string> names, CancellationToken cancellation)
    {
        string target = question.Target;
        DeviceKey[] keys = Keys();
        FenceAgentDescription[] abouts;
        try
        {
            abouts =
                await Task.WhenAll(names.Select(name => source.DescribeAsync(name, target, cancellation))).ConfigureAwait(false);
        }
        catch (FenceConfigurationException)
        {
            // The device's probe reports it.
            return [];
        }

        // A reading of the power must not wait for a crash kernel.
        bool readsPower = Array.Exists(abouts, about => about.Kind == FenceAgentKind.Power);
        DeviceReading[] readings = await Task.WhenAll(names.Zip(abouts, (name, about) => about switch
        {
            { Kind: FenceAgentKind.Power, AlreadyOff: AlreadyOff.Trust } => ReadAsync(source, name, question, cancellation),
            { Kind: FenceAgentKind.Power } => Task.FromResult(DeviceReading.Ambiguous),

            // An operator may be in the level to cut a further supply.
            { Kind: FenceAgentKind.Human } => Task.FromResult(DeviceReading.Unknown),
            { Kind: FenceAgentKind.SelfFencing, IsPassive: true } when !readsPower =>
                ListenAsync(source, name, question, cancellation),
            _ => Task.FromResult(DeviceReading.NotPower),
        })).ConfigureAwait(false);
        return keys.Length == names.Count && keys.SequenceEqual(Keys())
            ? [.. keys.Zip(readings, (key, reading) => new DeviceAnswer(key, reading))]
            : [];

        DeviceKey[] Keys() => [.. names.Select(name => source.KeyOf(name, target)).OfType<DeviceKey>()];
    }

    /// <summary>Carries out an attempt. If it waits for a crash kernel, questions about other nodes give up the port.</summary>
    public async Task<FenceLevelResult> ExecuteAsync(
        DeviceSource source, FenceAttempt attempt, IReadOnlyList<string> names, CancellationToken cancellation)
    {
        bool hasEntered = attempt.Action == FenceAction.Off
            && names.Except(attempt.HeardCrash).Any(name => source.Devices.Configured(name)?.Description?.IsPassive == true)
            && await _listening.EnterAsync(attempt.Deadline, DeviceRun.ProbeGrace, cancellation).ConfigureAwait(false);
        try
        {
            return await source.Executor.ExecuteLevelAsync(attempt, cancellation).ConfigureAwait(false);
        }
        finally
        {
            if (hasEntered)
            {
                _listening.Leave();
            }
        }
    }

    private static async Task<DeviceReading> ReadAsync(
        DeviceSource source, string name, PowerQuestion question, CancellationToken cancellation)
    {
        // Controllers lock an account whose password is refused again and again.
        FenceProbe? known = source.Paths.FindingOf(name, question.Target)?.Probe;
        if (known?.Failure is FenceFailure.Authentication or FenceFailure.WrongTarget
            || (known is null && Array.Exists(source.ReportsOf(name, question.Target), IsForbidding))
            || source.UnboundOf(name, question.Target, known) is not null
            || await source.Paths.RequireListAsync(name, question.Target, question.Deadline, cancellation).ConfigureAwait(false)
                is not null)
        {
            return DeviceReading.Unknown;
        }

        return await RunAsync(source, name, question, FenceAction.Status, cancellation).ConfigureAwait(false) switch
        {
            { Succeeded: true, Power: PowerState.Off } => DeviceReading.Off,
            { Succeeded: true, Power: PowerState.On } => DeviceReading.On,
            _ => DeviceReading.Unknown,
        };
    }

    private static bool IsForbidding(KnownPath report) =>
        report.Failure == FenceDriver.Word(FenceFailure.Authentication)
        || report.Failure == FenceDriver.Word(FenceFailure.WrongTarget);

    /// <summary>The "off" of a passive device switches nothing: it waits for the notice.</summary>
    private async Task<DeviceReading> ListenAsync(
        DeviceSource source, string name, PowerQuestion question, CancellationToken cancellation)
    {
        if (await _listening.BeginProbeInTurnAsync(cancellation).ConfigureAwait(false) is not { } turn)
        {
            return DeviceReading.Unknown;
        }

        try
        {
            FenceResult? result = await RunAsync(source, name, question, FenceAction.Off, turn.Token).ConfigureAwait(false);
            return result is { Succeeded: true, Evidence: FenceEvidence.SelfFenced }
                ? DeviceReading.Crashed
                : DeviceReading.Unknown;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return DeviceReading.Unknown;
        }
        finally
        {
            _listening.EndProbe();
        }
    }

    /// <returns>Null if the device could not be asked in time.</returns>
    private static async Task<FenceResult?> RunAsync(
        DeviceSource source, string name, PowerQuestion question, FenceAction action, CancellationToken cancellation)
    {
        string target = question.Target;
        var deadline = new Deadline(question.Deadline);

        // The device may have been replaced meanwhile by one whose "off" does switch.
        while (deadline.Remaining is var left && left > TimeSpan.Zero
            && source.Devices.Configured(name) is { Trouble: null, Device.Disabled: false } device
            && (action == FenceAction.Status || device.Description is { IsPassive: true })
            && device.PlugsOf(target, source.Devices.Nodes) is (var plugs, null))
        {
            var request = new FenceRequest(target, action, device.Device.TimeFor(action, left))
            {
                Plugs = plugs,
                Machine = source.Paths.MachineOf(name, target),
            };
            FenceResult? result = await ProbeRun.GuardedAsync(
                device,
                request.Deadline + DeviceRun.ProbeGrace,
                waits: true,
                (agent, token) => SupplyReading.ExecuteAsync(agent, request, token),
                (failure, detail) => FenceResult.Failed(failure, detail),
                cancellation).ConfigureAwait(false);
            if (result is { Failure: FenceFailure.Authentication or FenceFailure.WrongTarget })
            {
                source.Paths.Failed(new FencePath(name, device.Device.Version, target), result);
            }

            if (result is not null)
            {
                return result;
            }

            // The device is fencing another node, which may have failed together with this one.
            await Task.Delay(s_busyPause, cancellation).ConfigureAwait(false);
        }

        return null;
    }
}
