using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>
/// Probes the paths of one daemon's <see cref="ProbePlan"/>, or every path where none applies, now and then and soon after
/// members or devices change. Each reading goes to the core, and verdicts that have changed go to the cluster. It leaves out a
/// duty's gap, so that more readings race with faults.
/// </summary>
internal sealed class Prober(World world, Daemon daemon, RandomStream random)
{
    private SortedDictionary<string, long> _dutySince = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (ulong Version, string Failure)> _reported = new(StringComparer.Ordinal);
    private Incarnation _life;
    private bool _hasReportedIdentities;
    private (Epoch Epoch, uint Level, ulong Versions, int Outside) _probedFor;
    private long _dueAt;

    private ClusterState State => daemon.Core.State;

    public void Start() => world.After(random.Ms(0, 100), Look);

    /// <summary>Why a device gives no reading; empty if it gives one. A probe can't see that a switch will lie about its work.</summary>
    public static string FailureOf(DeviceView device, Daemon daemon) => device.Bmc.Fault switch
    {
        BmcFault.Unreachable or BmcFault.Mute => "unreachable",
        BmcFault.WrongPassword => "authentication",
        BmcFault.WrongHost => "wrong-target",
        _ when device.IsCutFrom(daemon) || device.Bmc.Habits is { IsSilent: true } => "unreachable",
        _ => IdentityCheck.FindsOtherMachine(device, daemon) ? "wrong-target" : "",
    };

    private void Look()
    {
        if (!daemon.Alive)
        {
            return;
        }

        ulong versions = State.Topology.Devices.Aggregate(0UL, (sum, device) => sum + device.Version);
        var situation = (State.Epoch, State.FeatureLevel, versions, State.Nodes.Count(node => node.AwaitsUnfencing));
        if (!daemon.Paused && daemon.Core.Incarnation != Incarnation.None && (world.Now >= _dueAt || situation != _probedFor))
        {
            _probedFor = situation;
            _dueAt = world.Now + random.Ms(0.5 * world.Plan.Devices.ProbeEveryMs, 1.5 * world.Plan.Devices.ProbeEveryMs);
            Probe();
        }

        world.After(random.Ms(50, 100), Look);
    }

    /// <summary>Time passes before the devices answer and again before the core learns of it, so a reading can be outdated.</summary>
    private void Probe()
    {
        bool isPlanned = ProbePlan.Applies(State);
        List<DeviceView> devices = isPlanned ? OnDuty() : InUse().FindAll(device => device.Target != daemon.Machine);
        List<Reading> readings = devices.ConvertAll(device => new Reading(
            device,
            daemon.Core.BeginReading(device.Key, device.Target.Name) is { } start ? start with { IsBatched = isPlanned } : null));
        world.After(random.LogMs(1, 20), () =>
        {
            readings.ForEach(Read);
            world.After(random.LogMs(1, 20), () =>
            {
                daemon.Input(now => readings.ForEach(reading => Witness(reading, now)));
                Report(readings);
            });
        });
    }

    private List<DeviceView> InUse() => [.. world.Members.SelectMany(target => DeviceView.InUse(world, daemon, target))];

    private ProbePlan PlanOf(bool isOfFile, List<DeviceView> devices)
    {
        ILookup<string, DeviceKey[]> levels =
            devices.Where(device => device.Key.IsOfFile).ToLookup(device => device.Target.Name, device => new[] { device.Key });
        return (isOfFile ? ProbeAssignment.OfFile(State, node => levels[node]) : ProbeAssignment.Of(State))
            .PlanOf(daemon.Machine.Id);
    }

    /// <summary>Each simulated device has one target.</summary>
    private List<DeviceView> OnDuty()
    {
        List<DeviceView> devices = InUse();
        ProbeDuty[] duties = [.. PlanOf(isOfFile: false, devices).Duties, .. PlanOf(isOfFile: true, devices).Duties];
        SortedDictionary<string, long> since = new(StringComparer.Ordinal);
        Array.ForEach(duties, duty => since[duty.Device] = _dutySince.GetValueOrDefault(duty.Device, world.Now));
        _dutySince = since;
        HashSet<string> due =
        [
            .. duties.Where(duty => world.Now >= since[duty.Device] + SimTime.Seconds(duty.Delay.TotalSeconds))
                .Select(duty => duty.Device),
        ];
        return devices.FindAll(device => due.Contains(device.Key.Name));
    }

    private void Read(Reading reading)
    {
        BmcFault fault = reading.Device.Bmc.Fault;
        reading.Failure = fault == BmcFault.Flapping && random.Chance(0.5) ? "unreachable" : FailureOf(reading.Device, daemon);
        reading.IsOn = reading.Failure.Length == 0 && fault != BmcFault.Boasting && daemon.Alive ? reading.Device.ReadsOn() : null;
    }

    private void Witness(Reading reading, Consensus.MonotonicTime now)
    {
        DeviceView device = reading.Device;
        if (reading is not { Start: { } start, IsOn: { } isOn }
            || DeviceView.Of(world, daemon, device.Target, device.Bmc, device.Key.IsOfFile).Key != device.Key
            || (world.Plan.Class == SeedClass.Many && isOn && daemon.Core.DistrustOf(device.Key, device.Target.Name) is null))
        {
            return;
        }

        daemon.Core.DeviceProbed(start, isOn, now);
        if (daemon.Core.DistrustOf(device.Key, device.Target.Name) is { } distrust && !(isOn && distrust.EndsWhenSeenOn))
        {
            reading.Failure = distrust.Failure;
        }
    }

    private void Report(List<Reading> readings)
    {
        if (!daemon.Alive || daemon.Paused || daemon.Core.Incarnation == Incarnation.None || State.FeatureLevel < FeatureLevels.Fencing)
        {
            return;
        }

        if (_life != daemon.Core.Incarnation)
        {
            _life = daemon.Core.Incarnation;
            _reported.Clear();
            _hasReportedIdentities = State.FindNode(daemon.Machine.Id)?.Identities.SequenceEqual(daemon.Machine.Identities) != false;
        }

        PathReport report = new() { Node = daemon.Machine.Id.Value, Incarnation = _life.Value };
        if (ProbePlan.Applies(State))
        {
            _reported.Clear();
            List<DeviceView> devices = InUse();
            ILookup<bool, PathState> found =
                readings.Select(each => Of(each.Device, each.Failure)).ToLookup(path => path.IsOfFile);
            report.Paths.AddRange(PlanOf(isOfFile: false, devices).News([.. found[false]]));
            report.Paths.AddRange(PlanOf(isOfFile: true, devices).News([.. found[true]]));
        }
        else
        {
            readings.FindAll(each => each.Device.Config is not null).ForEach(each => Note(report, each.Device, each.Failure));
        }

        if (report.Paths.Count > 0 || !_hasReportedIdentities)
        {
            _hasReportedIdentities = true;
            report.Identities.AddRange(daemon.Machine.Identities);
            daemon.Submit(new Command { PathReport = report }, static _ => { });
        }
    }

    private void Note(PathReport report, DeviceView device, string failure)
    {
        if (_reported.GetValueOrDefault(device.Key.Name) == (device.Key.Version, failure))
        {
            return;
        }

        _reported[device.Key.Name] = (device.Key.Version, failure);
        report.Paths.Add(Of(device, failure));
    }

    private static PathState Of(DeviceView device, string failure) => new()
    {
        Device = device.Key.Name,
        DeviceVersion = device.Key.Version,
        IsOfFile = device.Key.IsOfFile,
        Target = device.Target.Name,
        Verdict = failure.Length == 0 ? PathVerdict.PathSound : PathVerdict.PathBroken,
        Failure = failure,
    };

    private sealed record Reading(DeviceView Device, ReadingStart? Start)
    {
        public string Failure { get; set; } = "";

        /// <summary>Null if the device reported no state.</summary>
        public bool? IsOn { get; set; }
    }
}
