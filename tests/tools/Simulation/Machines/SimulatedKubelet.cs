using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>A kubelet that answers while its machine runs, sometimes slowly.</summary>
internal static class SimulatedKubelet
{
    public static void Ask(World world, KubeletProbe probe, Daemon asker, RandomStream random)
    {
        Machine target = world.MachineOf(probe.Node.Value);
        world.After(random.LogMs(5, 800), () =>
        {
            if (asker.Alive && target is { IsOn: true, Paused: false }
                && !world.Network.IsCut(asker.Machine.Number, target.Number)
                && !world.Network.IsCut(target.Number, asker.Machine.Number))
            {
                asker.Input(now => asker.Core.KubeletAnswered(probe, isRefusal: false, now));
            }
        });
    }
}
