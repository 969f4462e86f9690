using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>
/// What the daemon does before an attempt switches anything off: it asks the core whether each device's "off" would be evidence,
/// and reads a device that has not been seen on. If one device is refused, none acts.
/// </summary>
internal sealed class TrustCheck(World world, FenceOrder order, Daemon executor, IReadOnlyList<DeviceView> devices)
{
    private readonly SortedSet<string> _seenOn = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unverified = new(StringComparer.Ordinal);
    private bool _hasActed;

    /// <param name="random">For the time that a reading takes.</param>
    /// <param name="then">Takes the failure; empty if the devices may act.</param>
    public void Run(RandomStream random, Action<string> then)
    {
        List<(DeviceView Device, Distrust Distrust, ReadingStart? Start)> doubts = [];
        foreach (DeviceView device in devices)
        {
            if (executor.Core.DistrustOf(order, UseOf(device.Key)) is { } distrust)
            {
                doubts.Add((device, distrust, executor.Core.BeginReading(device.Key, order.Target)));
            }
        }

        if (doubts.Count == 0)
        {
            Finish("");
            return;
        }

        world.After(random.LogMs(1, 30), () =>
        {
            List<string> failures = [.. doubts.Select(doubt => Resolve(doubt.Device, doubt.Distrust, doubt.Start))];
            Finish(failures.Find(failure => failure.Length > 0) ?? "");
        });

        void Finish(string failure)
        {
            _hasActed = failure.Length == 0;
            then(failure);
        }
    }

    /// <summary>A device's off failed its own verification.</summary>
    public void OffUnverified(Bmc bmc) => _unverified.Add(bmc.Name);

    /// <summary>The devices, with what became of their orders.</summary>
    public IReadOnlyList<DeviceUse> UsesAfter(string failure) => [.. devices.Select(device =>
    {
        DeviceKey now = DeviceView.Of(world, executor, device.Target, device.Bmc, device.Key.IsOfFile).Key;
        DeviceUse use = UseOf(now.Version == 0 ? device.Key : now);
        bool isCutShort = _hasActed && use.OffMustFinish && AttemptFailures.IsInDoubt(failure);
        return use with
        {
            WasSeenOn = _seenOn.Contains(device.Bmc.Name) && use.Key == device.Key,
            IsOffUnfinished = isCutShort || _unverified.Contains(device.Bmc.Name),
        };
    })];

    private DeviceUse UseOf(DeviceKey key) => new(key) { OffMustFinish = world.Plan.Mishap == Mishap.UnfinishedOff };

    private string Resolve(DeviceView device, Distrust distrust, ReadingStart? start)
    {
        if (!executor.Alive)
        {
            return AttemptFailures.Unreported;
        }

        if (distrust.EndsWhenSeenOn && start is not null)
        {
            if (Prober.FailureOf(device, executor) is { Length: > 0 } failure)
            {
                return failure;
            }

            if (device.Bmc.Fault == BmcFault.Boasting)
            {
                // An agent that reports no state still gets its order; the core judges the outcome.
                return "";
            }

            if (device.ReadsOn())
            {
                _seenOn.Add(device.Bmc.Name);
                executor.Input(now => executor.Core.DeviceSeenOn(start, now));
                return "";
            }
        }

        Incarnation incarnation = start?.Incarnation ?? Incarnation.None;
        world.Trace.Line(executor.Machine.Number, $"{device.Selection} is refused: {distrust.Detail}");
        world.Checks.Evidence.Withheld(incarnation.Value, distrust.Detail);
        world.Keeper.Notice(new Refusal(order, executor, device, incarnation, distrust));
        return distrust.Failure;
    }
}
