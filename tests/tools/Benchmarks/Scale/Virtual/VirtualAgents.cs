using System.Globalization;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Benchmarks.Scale.Virtual;

/// <summary>
/// One daemon's fence agents. The devices report the true power state, and switch a machine off. A machine that is switched on
/// does not finish its boot within a run. Like the real executor, a daemon keeps to a device's concurrency.
/// </summary>
internal sealed class VirtualAgents(VirtualWorld world, VirtualMachine machine)
{
    public static readonly TimeSpan RequestTime = TimeSpan.FromMilliseconds(50);

    /// <summary>An attempt reads the state, gives its order and reads the state again.</summary>
    private const int RequestsOfAnAttempt = 3;

    private readonly Dictionary<string, MonotonicTime> _freeAt = [];

    private ClusterNode Core => machine.Core;

    public void Ask(PowerQuestion question) => Request(question.Devices[0], 1, key =>
        Core.PowerAnswered(question.Id, [new(key, IsOn(question.Target) ? DeviceReading.On : DeviceReading.Off)], machine.Now));

    public void CarryOut(FenceOrder order) => Request(order.Devices[0], RequestsOfAnAttempt, key =>
    {
        AttemptOutcome outcome = new(true, Evidence.None, "", "", key.Name, RequestsOfAnAttempt * RequestTime);
        if (order.Action == AttemptAction.SwitchOff)
        {
            outcome = outcome with { Evidence = Evidence.ObservedOff, Uses = [new(key) { WasSeenOn = IsOn(order.Target) }] };
            world.PowerOff(NumberOf(order.Target));
        }

        Core.AttemptFinished(order.Operation, order.Attempt, outcome, machine.Now);
    });

    private static uint NumberOf(string target) => uint.Parse(target.AsSpan(1), CultureInfo.InvariantCulture);

    public bool IsOn(string target) => world.Machines.ContainsKey(NumberOf(target));

    public void Request(string device, int requests, Action<DeviceKey> answered)
    {
        FenceDeviceRecord record = Core.State.Topology.FindDevice(device)!;
        DeviceKey key = new(device, IsOfFile: false, record.Version);
        MonotonicTime start = MonotonicTime.Max(machine.Now, _freeAt.GetValueOrDefault(device));
        _freeAt[device] = start + (requests * RequestTime / Math.Max(record.Config.Concurrency, 1));
        world.Sent = world.Sent with { DeviceRequests = world.Sent.DeviceRequests + requests };
        machine.After(start + (requests * RequestTime) - machine.Now, () => answered(key));
    }
}
