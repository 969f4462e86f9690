using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Passes each probe's reading to the membership core, and fails the probe if the device's "off" would be no evidence (S9).
/// Readiness follows from the probes, so it never promises what the ledger would refuse.
/// </summary>
/// <param name="source">The devices.</param>
/// <param name="runtime">The node.</param>
/// <param name="levelsWith">By device and target, the devices of each level that uses it.</param>
internal sealed class ProbeWitness(
    DeviceSource source, NodeRuntime runtime, Func<string, string, IEnumerable<IReadOnlyList<string>>> levelsWith) : IProbeWitness
{
    private static readonly TimeSpan s_maxSettling = TimeSpan.FromSeconds(5);

    public async Task<FenceProbe?> WatchAsync(FencePath path, Func<bool, Task<FenceProbe?>> probe, CancellationToken cancellation)
    {
        try
        {
            FenceAgentDescription about =
                await source.DescribeAsync(path.Device, path.Target, cancellation).ConfigureAwait(false);
            if (about.Kind == FenceAgentKind.Veto)
            {
                await RequireCompanyAsync(path, cancellation).ConfigureAwait(false);
            }

            FenceProbe? answer = DeviceSource.ReadsState(about)
                ? await ReadAsync(path, about, probe, cancellation).ConfigureAwait(false)
                : await probe(false).ConfigureAwait(false);
            if (about.Kind == FenceAgentKind.Fabric
                && answer is { IsSound: true }
                && await CutCheck.ObstacleAsync(source, runtime, path, cancellation).ConfigureAwait(false) is { } obstacle)
            {
                return answer with { Failure = FenceFailure.OnlyCutsOff, Detail = $"It works, but {obstacle}." };
            }

            return answer is null ? null : answer with { IsPassive = about.IsPassive };
        }
        catch (FenceConfigurationException error)
        {
            return ProbeRun.Failed(FenceFailure.Configuration, error.Message);
        }
        catch (RuntimeStoppedException)
        {
            return null;
        }
    }

    private async Task RequireCompanyAsync(FencePath path, CancellationToken cancellation)
    {
        foreach (IReadOnlyList<string> level in levelsWith(path.Device, path.Target))
        {
            FenceAgentDescription[] all =
                await Task.WhenAll(level.Select(name => source.Devices.DescribeAsync(name, cancellation))).ConfigureAwait(false);
            if (Array.TrueForAll(all, each => each.Kind == FenceAgentKind.Veto))
            {
                throw new FenceConfigurationException(
                    $"Fence device '{path.Device}' can only veto a level. Put it into one with a device that stops "
                    + $"{path.Target}.");
            }
        }
    }

    private async Task<FenceProbe?> ReadAsync(
        FencePath path, FenceAgentDescription about, Func<bool, Task<FenceProbe?>> probe, CancellationToken cancellation)
    {
        if (source.KeyOf(path.Device, path.Target) is not { } key
            || source.Devices.Find(path.Device)?.Version != path.DeviceVersion)
        {
            return null;
        }

        ReadingStart? start =
            await runtime.ReadAsync((node, _) => node.BeginReading(key, path.Target), cancellation).ConfigureAwait(false);
        FenceProbe? answer = await probe(true).ConfigureAwait(false);
        if (answer is { IsSound: true } && source.UnboundOf(path.Device, path.Target, answer) is { } unbound)
        {
            // What it reads may be another machine's power, so it earns nothing.
            return answer with { Failure = FenceFailure.Unbound, Detail = unbound };
        }

        if (answer is { Failure: FenceFailure.NotEnforced } && start is { AwaitsUnfencing: true })
        {
            // Nothing was lost: the first unfencing makes the reservation.
            return answer with { Failure = FenceFailure.Unproven };
        }

        if (start is null || answer is not { IsSound: true } || source.KeyOf(path.Device, path.Target) != key)
        {
            return answer;
        }

        bool isOn = answer is { Power: PowerState.On, HasSupplyOff: false };
        bool mayBeSuspended = !isOn && start.WasSuspect && ResumeGuard.MayResume(about.AlreadyOff);
        if (answer.Power != PowerState.Unknown && !mayBeSuspended)
        {
            start = start with { IsFabric = about.Kind == FenceAgentKind.Fabric, IsBatched = source.Paths.IsBatched(path) };
            runtime.DeviceProbed(start, isOn);

            // Readiness must not change before the ledger has: a node may fail the moment that an operator reads it.
            await Settling.WaitAsync(runtime, start, s_maxSettling, cancellation).ConfigureAwait(false);
        }

        Distrust? distrust =
            await runtime.ReadAsync((node, _) => node.DistrustOf(key, path.Target), cancellation).ConfigureAwait(false);

        // A node that is no member but reads on can be fenced: the attempt sees it on too.
        return distrust is null || (isOn && distrust.EndsWhenSeenOn)
            ? answer
            : answer with { Failure = FenceDriver.FailureOf(distrust), Detail = distrust.Detail };
    }
}
