using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Power;

/// <summary>
/// Asks the simulated devices about a silent node. A reading takes time to arrive, so it can be outdated. It arrives even if the
/// question was cancelled.
/// </summary>
internal sealed class SimulatedInquiry(World world)
{
    private readonly RandomStream _random = world.Stream("inquiry");
    private readonly SortedSet<(ulong Incarnation, int Level)> _reportedOff = [];

    /// <summary>Whether all devices of a level have answered "off" about a node's newest incarnation.</summary>
    public bool HasReportedOff(NodeRecord node, int level) => _reportedOff.Contains((node.Incarnation.Value, level));

    public void Ask(PowerQuestion question, Daemon asker)
    {
        Machine target = world.Machines.First(machine => machine.Name == question.Target);
        ulong incarnation = asker.Core.State.FindNode(question.Target)?.Incarnation.Value ?? 0;
        bool isOfFile = question.Devices.Count == 0;
        List<DeviceView> devices = question.Level == world.Plan.Watchdog?.Level ? [] : [.. target.Bmcs
            .Where(bmc => isOfFile ? bmc.Level == question.Level : question.Devices.Contains(bmc.Name))
            .Select(bmc => DeviceView.Of(world, asker, target, bmc, isOfFile))];
        world.After(_random.LogMs(1, 30), () =>
        {
            List<DeviceAnswer> answers = devices.ConvertAll(device => new DeviceAnswer(device.Key, Read(device, asker)));
            world.Trace.Line(asker.Machine.Number, $"{target.Name} reads {string.Join(' ', answers.Select(a => a.Reading))}");
            if (answers.Count > 0 && answers.TrueForAll(answer => answer.Reading == DeviceReading.Off))
            {
                _reportedOff.Add((incarnation, question.Level));
            }

            bool isSlow = devices.Exists(device => device.Bmc
                is { Fault: BmcFault.Slow or BmcFault.Mute or BmcFault.Unreachable } or { Habits.IsSilent: true });
            world.After(
                isSlow ? _random.Ms(300, 1.3 * question.Deadline.TotalMilliseconds) : _random.LogMs(1, 20),
                () => asker.Input(now => asker.Core.PowerAnswered(question.Id, answers, now)));
        });
    }

    private DeviceReading Read(DeviceView device, Daemon asker) => device.Bmc switch
    {
        { CutsOff: true } when !device.Key.IsOfFile => DeviceReading.NotPower,
        { Fault: BmcFault.Boasting } => DeviceReading.Unknown,
        { Fault: BmcFault.Flapping } when _random.Chance(0.5) => DeviceReading.Unknown,
        _ when !asker.Alive || Prober.FailureOf(device, asker).Length > 0 => DeviceReading.Unknown,
        { ReportsPausedAsOff: true } when device.Target is { Paused: true } or { IsOn: false } => DeviceReading.Ambiguous,
        _ => device.ReadsOn() ? DeviceReading.On : DeviceReading.Off,
    };
}
