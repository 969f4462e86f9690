using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>Compares what a device reports of its machine with what the nodes have reported, by the product's own rule.</summary>
internal static class IdentityCheck
{
    public static bool FindsOtherMachine(DeviceView device, Daemon daemon)
    {
        // Elsewhere no device is wired wrongly in this way, and the comparison would only cost time.
        if (device.World.Plan.Mishap == Mishap.None
            || device.Reached is not { } reached
            || daemon.Core.State.FindNode(device.Target.Id) is not { } target)
        {
            return false;
        }

        string seen = string.Join(", ", reached.Identities);
        FenceNode[] others = [.. daemon.Core.State.Nodes.Where(node => node != target).Select(NodeOf)];
        bool isOther = MachineIdentity.Judge(seen, new KnownMachine(target.Identities, "", others)).Verdict == ProbeVerdict.Bad;
        if (device.World.Mutant.TrustsSharedIdentities && MachineIdentity.IsAmong(seen, target.Identities))
        {
            return false;
        }

        return isOther;
    }

    private static FenceNode NodeOf(NodeRecord node) => new(node.Name) { Identities = node.Identities };
}
