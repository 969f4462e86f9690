using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>A fence device as one daemon has it configured now, and the machine that it really reaches.</summary>
/// <param name="World">The world.</param>
/// <param name="Target">The machine that it is meant for.</param>
/// <param name="Bmc">The switch.</param>
/// <param name="Key">What the core calls this configuration.</param>
/// <param name="Config">Null for a device of the daemon's file, and for one that was removed.</param>
internal sealed record DeviceView(World World, Machine Target, Bmc Bmc, DeviceKey Key, FenceDeviceConfig? Config)
{
    /// <summary>The parameter that selects a machine by name. Without it a device selects its target.</summary>
    public const string Plug = "plug";

    /// <summary>Equal for two configurations that select the same thing.</summary>
    public string Selection => Key.IsOfFile
        ? $"{Bmc.Name} (file, edit {Key.Version})"
        : $"{Bmc.Name} ({string.Join(' ', Config?.Parameters.Select(each => $"{each.Name}={each.Value}") ?? [])})";

    /// <summary>Null for an outlet that feeds nothing.</summary>
    public Machine? Reached => Bmc.Fault == BmcFault.AlwaysOff ? null
        : Config?.Parameters.FirstOrDefault(each => each.Name == Plug) is { } plug
            ? World.Machines.FirstOrDefault(machine => machine.Name == plug.Value)
            : Bmc.WiredTo ?? Target;

    /// <summary>Whether what it reports is something other than the target's state.</summary>
    public bool Misleads => Reached != Target || Bmc.IsStatusStuckOff;

    public static DeviceView Of(World world, Daemon daemon, Machine target, Bmc bmc, bool isOfFile)
    {
        FenceDeviceRecord? device = isOfFile ? null : daemon.Core.State.Topology.FindDevice(bmc.Name);
        DeviceKey key = new(bmc.Name, isOfFile, isOfFile ? bmc.FileVersion : device?.Version ?? 0);
        return new DeviceView(world, target, bmc, key, device?.Config);
    }

    /// <summary>The devices that a daemon would fence a machine with: the cluster's if any is enabled, else its file's.</summary>
    public static List<DeviceView> InUse(World world, Daemon daemon, Machine target)
    {
        bool isOfFile = !target.Bmcs.Any(bmc => daemon.Core.State.Topology.FindDevice(bmc.Name) is { Config.Disabled: false });
        return [.. target.Bmcs.Select(bmc => Of(world, daemon, target, bmc, isOfFile))];
    }

    /// <summary>Asks for the state.</summary>
    public bool ReadsOn()
    {
        bool isOn = Reached is { } machine
            && !Bmc.IsStatusStuckOff
            && (Bmc.CutsOff && !Key.IsOfFile ? !machine.IsCutOff : machine.ReadsOn(Bmc));
        if (isOn)
        {
            World.Checks.Evidence.SeenOn(this);
        }

        return isOn;
    }

    /// <summary>Whether the network between a daemon and the switch is down.</summary>
    public bool IsCutFrom(Daemon daemon) =>
        World.Plan.Devices.SharesLinks
        && (World.Network.IsCut(daemon.Machine.Number, Target.Number)
            || World.Network.IsCut(Target.Number, daemon.Machine.Number));
}
