using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// Lets a world's <see cref="Mishap"/> happen, once, when the cluster is healthy and every device has been seen on.
/// </summary>
internal sealed class MishapStory(World world)
{
    private readonly RandomStream _random = world.Stream("mishap");

    private double LeaseMs => world.Plan.Timing.Lease.TotalMilliseconds;

    public void Start()
    {
        if (world.Plan.Mishap != Mishap.AlwaysOff)
        {
            world.After(SimTime.Seconds(2), Await);
            return;
        }

        Machine target = _random.Pick(world.Members);
        target.Bmcs[0].Fault = BmcFault.AlwaysOff;
        world.After(_random.LogMs(1_000, 8_000), () => Hang(target));
    }

    private void Await()
    {
        if (world.Now + SimTime.Seconds(8) > world.FaultsEnd)
        {
            return;
        }

        if (!IsHealthy())
        {
            world.After(SimTime.Ms(100), Await);
            return;
        }

        // What the daemons have seen is committed meanwhile.
        world.After(_random.Ms(300, 600), () =>
        {
            Machine target = _random.Pick([.. world.Members.Where(machine => !machine.IsArbiter)]);
            Machine other = world.Members.First(machine => machine != target);
            if (!IsHealthy())
            {
                Await();
                return;
            }

            world.Trace.Line(target.Number, $"mishap {world.Plan.Mishap}");
            Strike(target, other.Daemon!, DeviceView.InUse(world, other.Daemon!, target)[0]);
        });
    }

    private void Strike(Machine target, Daemon other, DeviceView device)
    {
        switch (world.Plan.Mishap)
        {
            case Mishap.PowerLoss:
                LosePower(target, other, device);
                break;
            case Mishap.TurnsAlwaysOff:
                // Long enough for a probe, and for the node to answer after it.
                device.Bmc.Fault = BmcFault.AlwaysOff;
                world.After(SimTime.Ms((1.5 * world.Plan.Devices.ProbeEveryMs) + 1_000), () => Hang(target));
                break;
            case Mishap.UnusedPlug:
                HangAround(target, () => Select(other, device, "unused"));
                break;
            case Mishap.UnfinishedOff:
                device.Bmc.Fault = _random.Pick([BmcFault.OffUnverified, BmcFault.OffHangs]);
                Hang(target);
                if (_random.Chance(0.5))
                {
                    KillExecutor(device.Bmc);
                }

                break;
            case Mishap.FabricChange:
                // While the device is unreachable it can neither unfence the node nor cut it off.
                device.Bmc.Fault = _random.Chance(0.7) ? BmcFault.Unreachable : BmcFault.None;
                world.After(_random.Ms(2 * LeaseMs, 4 * LeaseMs), () => device.Bmc.Fault = BmcFault.None);
                HangAround(target, () => ChangeFabric(other, device));
                break;
            case Mishap.OtherMachine:
                Miswire(other, device);
                world.After(_random.LogMs(50, 2_000), () => Fence(other, target));
                break;
            case Mishap.SharedSerial:
                HangAround(target, () => Miswire(other, device));
                break;
            default:
                // An exact copy is found only by its original going on; any other by its identity.
                bool isExact = world.Plan.Mishap == Mishap.ExactCopy;
                new MachineCopy(world, target, other, isExact).Start();
                world.After(isExact ? _random.Ms(3 * LeaseMs, 5 * LeaseMs) : _random.LogMs(1, 3 * LeaseMs), () => Hang(target));
                break;
        }
    }

    private void LosePower(Machine target, Daemon other, DeviceView device)
    {
        world.Checks.Evidence.ExpectEvidence(target.Daemon!.Core.Incarnation.Value);
        target.PowerOff("mishap");
        if (!world.Plan.Devices.LetsIn && _random.Chance(0.5))
        {
            // A change that selects the same machine must not cost the evidence.
            DeviceKeeper.Change(other, device, static config => config.OffTimeoutMs = 2_500);
        }

        MaybeCrashLeader();
    }

    private void ChangeFabric(Daemon daemon, DeviceView device)
    {
        switch (_random.Below(3))
        {
            case 0:
                // DeviceSetup adds it again.
                daemon.Submit(new Command { DeviceRemove = new DeviceRemove { Name = device.Bmc.Name, Who = "operator" } },
                    static _ => { });
                break;
            case 1:
                DeviceKeeper.Change(daemon, device, static config => config.OffTimeoutMs = 2_500);
                break;
            default:
                Select(daemon, device, device.Target.Name);
                break;
        }
    }

    /// <summary>A cable is moved, or the configuration names the neighbour.</summary>
    private void Miswire(Daemon daemon, DeviceView device)
    {
        Machine neighbour = _random.Pick([.. world.Members.Where(machine => machine != device.Target)]);
        if (device.Config is not null && _random.Chance(0.5))
        {
            Select(daemon, device, neighbour.Name);
        }
        else
        {
            device.Bmc.WiredTo = neighbour;
        }
    }

    private static void Select(Daemon daemon, DeviceView device, string plug) =>
        DeviceKeeper.Change(
            daemon, device, config => config.Parameters.Add(new DeviceParameter { Name = DeviceView.Plug, Value = plug }));

    private static void Fence(Daemon daemon, Machine target)
    {
        FenceOpen open = new() { Node = target.Id.Value, Kind = FenceKind.Reboot, Reason = "mishap", Requester = "operator" };
        daemon.Submit(new Command { FenceOpen = open }, static _ => { });
    }

    /// <summary>The machine hangs shortly before or after a change.</summary>
    private void HangAround(Machine target, Action change)
    {
        world.After(_random.Ms(0, LeaseMs), () => Hang(target));
        world.After(_random.Ms(0, 2.5 * LeaseMs), change);
        MaybeCrashLeader();
    }

    private void Hang(Machine target) => target.Pause(Math.Max(0, world.FaultsEnd - world.Now));

    private void MaybeCrashLeader()
    {
        if (_random.Chance(0.4))
        {
            world.After(_random.Ms(0, 3 * LeaseMs), () => Victim.Leader(world)?.CrashProcess(_random.LogMs(50, 1_000)));
        }
    }

    /// <summary>The executor dies while its agent waits for the off to finish.</summary>
    private void KillExecutor(Bmc bmc) => world.After(SimTime.Ms(5), () =>
    {
        if (bmc.IsStatusStuckOff)
        {
            world.Power.Executors.FirstOrDefault()?.CrashProcess(_random.LogMs(50, 1_000));
        }
        else if (!world.Healing)
        {
            KillExecutor(bmc);
        }
    });

    private bool IsHealthy() =>
        Victim.Leader(world)?.Daemon?.Core.State
            is { FeatureLevel: >= FeatureLevels.EarnedEvidence, OpenOperations.Count: 0 } state
        && world.Members.All(machine => machine.Daemon is { } daemon
            && daemon.Core.LeaseDeadline > machine.Clock.Now
            && state.FindNode(machine.Id)?.Identities.Count == machine.Identities.Count
            && (!world.Plan.Devices.IsReplicated
                || machine.Bmcs.All(bmc => daemon.Core.State.Topology.FindDevice(bmc.Name) is { Config.Disabled: false })))
        && world.Keeper.AreAllTrusted();
}
