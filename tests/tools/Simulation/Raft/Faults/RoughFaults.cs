using Cluster.Simulation.Faults;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Raft.Faults;

/// <summary>
/// The faults of a <see cref="RaftPlan.IsRough"/> seed: a network that is always bad, snapshots at any time, and several short
/// faults a second, so that each meets the recovery from the one before.
/// </summary>
internal sealed class RoughFaults(RaftWorld world)
{
    private static readonly (double Min, double Max) s_fastSyncMs = (0.5, 8);
    private static readonly (double Min, double Max) s_slowSyncMs = (50, 500);

    private readonly RandomStream _random = world.Stream("rough faults");

    public void Start()
    {
        world.Network.Loss = _random.Pick([0, 0.03, 0.1]);
        world.Network.Duplication = 0.03;
        foreach (RaftHost host in world.RaftHosts)
        {
            (host.Disk.SyncMs, host.Disk.SaveMs) = (s_fastSyncMs, (5, 200));
            Boot(host);
        }

        int maxRestartMs = _random.Pick([20, 150, 600]);
        Repeat(10, 150, () => _random.Pick(world.RaftHosts).Raft?.CompactNow());
        world.After(SimTime.Ms(300), () => Repeat(20, 300, () => Strike(_random.Pick(world.RaftHosts), maxRestartMs)));
    }

    // Without the time that a boot takes: messages for the previous process are still under way.
    private static void Boot(RaftHost host)
    {
        host.PowerOn("at once");
        host.Revive();
    }

    private void Repeat(double minMs, double maxMs, Action action) => world.After(_random.Ms(minMs, maxMs), () =>
    {
        if (!world.Healing)
        {
            action();
            Repeat(minMs, maxMs, action);
        }
    });

    private void Strike(RaftHost host, int maxRestartMs)
    {
        switch (_random.Below(8))
        {
            case 0:
                Cut(CutSet.Between(world, _random), both: true);
                break;
            case 1:
                Cut(new CutSet([host.Number], [Victim.Other(world, _random, host).Number]), both: false);
                break;
            case 2 or 3:
                host.PowerOff("a short power cut");
                world.After(_random.Ms(0, maxRestartMs), () => Boot(host));
                break;
            case 4 when host.Raft is RaftProcess process:
                // As a node does that notices its own pause.
                world.Trace.Line(host.Number, $"steps down after a pause");
                host.PauseProcess(_random.Ms(10, 800));
                process.Input(process.Log.Abdicate);
                break;
            case 5:
                host.Disk.SyncMs = host.Disk.SyncMs == s_slowSyncMs ? s_fastSyncMs : s_slowSyncMs;
                break;
            case 6 or 7 when IsRemoved(host):
                host.LoseDisk();
                break;
        }
    }

    private bool IsRemoved(RaftHost host) =>
        world.Plan.Spares > 0
        && world.LeadingProcess?.Configuration.IsMember(host.Id) == false
        && LostDisk.CanBeSpared(world, host);

    private void Cut(CutSet cut, bool both)
    {
        world.Trace.Line(0, $"cut {cut}");
        cut.Apply(world.Network, both);
        world.After(Math.Min(_random.Ms(20, 1_200), world.FaultsEnd - world.Now), () => cut.Undo(world.Network, both));
    }
}
