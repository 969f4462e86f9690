using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>
/// The operator who acts where S9 withholds evidence: fixes the device, or confirms a machine that is really off. Works only
/// after the faults have ended.
/// </summary>
internal sealed class DeviceKeeper(World world)
{
    private readonly SortedDictionary<string, Refusal> _refusals = new(StringComparer.Ordinal);
    private readonly SortedSet<ulong> _confirmed = [];
    private long _lookAgainAt;
    private int _edits;

    public void Notice(Refusal refusal) => _refusals[refusal.Device.Bmc.Name] = refusal;

    /// <summary>Whether every daemon could prove every other machine stopped.</summary>
    public bool AreAllTrusted() => world.Members.All(machine =>
        machine.Daemon is { } daemon
        && world.Members.Where(target => target != machine && !target.IsArbiter).All(target =>
            DeviceView.InUse(world, daemon, target)
                .TrueForAll(device => daemon.Core.DistrustOf(device.Key, target.Name) is null)));

    public void Tend()
    {
        if (world.Now < _lookAgainAt)
        {
            return;
        }

        _lookAgainAt = world.Now + SimTime.Ms(500);
        foreach (Machine machine in world.Members.Where(machine => !world.Power.IsAtWorkOn(machine)))
        {
            Inspect(machine);
        }

        foreach (Refusal refusal in _refusals.Values.Where(each => !world.Power.IsAtWorkOn(each.Device.Target)).ToArray())
        {
            _refusals.Remove(refusal.Device.Bmc.Name);
            Answer(refusal);
        }
    }

    /// <summary>Submits a change of a device of the cluster.</summary>
    public static void Change(Daemon daemon, DeviceView device, Action<FenceDeviceConfig> change)
    {
        if (device.Config?.Clone() is { } config)
        {
            change(config);
            DeviceConfigure configure = new() { Device = config, BasedOn = device.Key.Version, Who = "operator" };
            daemon.Submit(new Command { DeviceConfigure = configure }, static _ => { });
        }
    }

    private void Inspect(Machine machine)
    {
        if (machine.IsOn)
        {
            machine.RestoreSupplies();
        }

        if (Victim.Leader(world)?.Daemon is not { } leader || leader.Core.State.FindNode(machine.Id) is not { } node)
        {
            return;
        }

        foreach (DeviceView device in DeviceView.InUse(world, leader, machine))
        {
            bool isDisproved = node.DeviceTrust.Any(trust => trust.Standing == DeviceStanding.StandingDisproved
                && new DeviceKey(trust.Device, trust.IsOfFile, trust.Version) == device.Key);
            if (isDisproved || device.Reached != machine)
            {
                Reconfigure(leader, device);
            }
        }
    }

    private void Answer(Refusal refusal)
    {
        (Daemon daemon, Machine machine) = (refusal.Executor, refusal.Device.Target);
        DeviceView device = DeviceView.Of(world, daemon, machine, refusal.Device.Bmc, refusal.Device.Key.IsOfFile);
        if (!daemon.Alive
            || device.Key != refusal.Device.Key
            || daemon.Core.State.FindNode(machine.Name) is not { } node
            || node.Incarnation != refusal.Incarnation
            || (refusal.Order.Operation != default
                && daemon.Core.State.FindOperation(refusal.Order.Operation)?.Phase != FencePhase.SeekingEvidence))
        {
            return;
        }

        // A confirmation is tried once: a group may demand more.
        if (!machine.IsOn && _confirmed.Add(node.Incarnation.Value))
        {
            Confirm(refusal, node);
        }
        else if (refusal.Distrust.EndsWhenSeenOn)
        {
            machine.PowerIntoFirmware();
        }
        else if (refusal.Distrust.Failure == AttemptFailures.OffWhileRunning)
        {
            Reconfigure(daemon, device);
        }
        else if (!device.Bmc.CutsOff)
        {
            // A power switch needs no unfencing to prove that a machine is off.
            Change(daemon, device, static config => config.UnfencesAtJoin = false);
        }
        else if (world.Plan.FencingLevels == 1)
        {
            machine.PowerOff("by hand: its fabric device proves nothing");
            world.After(SimTime.Seconds(1), () => machine.PowerOn("by hand"));
            Confirm(refusal, node);
        }
    }

    private void Confirm(Refusal refusal, NodeRecord node)
    {
        if (refusal.Order.Operation == default)
        {
            refusal.Executor.ConfirmPeer(refusal.Device.Target);
            return;
        }

        world.Checks.Facts.Confirmed(node.Incarnation.Value);
        FenceConfirm word =
            new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value, Who = "operator", Note = "it is off" };
        refusal.Executor.Submit(new Command { FenceConfirm = word }, static _ => { });
    }

    private void Reconfigure(Daemon daemon, DeviceView device)
    {
        world.Trace.Line(device.Target.Number, $"an operator corrects {device.Selection}");
        device.Bmc.FileVersion += device.Key.IsOfFile ? 1UL : 0;
        Change(daemon, device, config =>
        {
            config.Parameters.Clear();
            config.Parameters.Add(new DeviceParameter { Name = "address", Value = $"bmc-{++_edits}" });
        });
    }
}
