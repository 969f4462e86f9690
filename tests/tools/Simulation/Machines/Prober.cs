using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>Probes every path from one daemon now and then, and reports what has changed.</summary>
internal sealed class Prober(World world, Daemon daemon, RandomStream random)
{
    private readonly SortedDictionary<string, (ulong Version, string Failure)> _reported = new(StringComparer.Ordinal);
    private Incarnation _life;

    public void Start() => world.After(random.Ms(0, world.Plan.Devices.ProbeEveryMs), Probe);

    private void Probe()
    {
        if (!daemon.Alive)
        {
            return;
        }

        if (!daemon.Paused && daemon.Core.Incarnation != Incarnation.None && daemon.Core.State.Topology.Devices.Count > 0)
        {
            Report();
        }

        world.After(random.Ms(0.5 * world.Plan.Devices.ProbeEveryMs, 1.5 * world.Plan.Devices.ProbeEveryMs), Probe);
    }

    private void Report()
    {
        if (_life != daemon.Core.Incarnation)
        {
            _life = daemon.Core.Incarnation;
            _reported.Clear();
        }

        PathReport report = new() { Node = daemon.Machine.Id.Value, Incarnation = _life.Value };
        foreach (Machine target in world.Members)
        {
            foreach (Bmc bmc in target.Bmcs)
            {
                if (daemon.Core.State.Topology.FindDevice(bmc.Name) is { } device)
                {
                    Note(report, device, target, FailureOf(bmc.Fault));
                }
            }
        }

        if (report.Paths.Count > 0)
        {
            daemon.Submit(new Command { PathReport = report }, static _ => { });
        }
    }

    private void Note(PathReport report, FenceDeviceRecord device, Machine target, string failure)
    {
        if (_reported.GetValueOrDefault(device.Name) == (device.Version, failure))
        {
            return;
        }

        _reported[device.Name] = (device.Version, failure);
        report.Paths.Add(new PathState
        {
            Device = device.Name,
            DeviceVersion = device.Version,
            Target = target.Name,
            Verdict = failure.Length == 0 ? PathVerdict.PathSound : PathVerdict.PathBroken,
            Failure = failure,
        });
    }

    /// <summary>What a probe can see: that a switch will lie about its work it can't.</summary>
    private string FailureOf(BmcFault fault) => fault switch
    {
        BmcFault.Unreachable or BmcFault.Mute => "unreachable",
        BmcFault.WrongPassword => "authentication",
        BmcFault.WrongHost => "wrong-target",
        BmcFault.Flapping => random.Chance(0.5) ? "" : "unreachable",
        _ => "",
    };
}
