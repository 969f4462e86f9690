using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Benchmarks.Scale.Virtual;

/// <summary>Probes the paths of one daemon's <see cref="ProbePlan"/> at its pace, and reports what it selects.</summary>
internal sealed class VirtualProber(VirtualWorld world, VirtualMachine machine, VirtualAgents agents)
{
    private readonly Dictionary<(string Device, string Target), PathState> _found = [];
    private readonly Dictionary<(string Device, string Target), MonotonicTime> _dueAt = [];
    private readonly Dictionary<string, (MonotonicTime From, MonotonicTime Spent)> _budgets = [];
    private (Epoch, ulong, int) _plannedFor;
    private ProbePlan? _plan;
    private MonotonicTime _lookAt;
    private bool _isReporting;

    private ClusterNode Core => machine.Core;

    public void Tick()
    {
        if (Core.Incarnation == Incarnation.None)
        {
            // Daemons that start together do not look at the same moment.
            _lookAt = machine.Now + TimeSpan.FromMilliseconds(machine.Id * 617 % 1000);
            return;
        }

        if (machine.Now >= _lookAt && !_isReporting)
        {
            _lookAt = machine.Now + TimeSpan.FromSeconds(1);
            Plan();
            Report();
        }

        foreach (ProbeDuty duty in _plan?.Duties ?? [])
        {
            Probe(duty);
        }
    }

    private void Plan()
    {
        ClusterState state = Core.State;
        if (_plannedFor == (state.Epoch, state.PathsVersion, state.Topology.Devices.Count))
        {
            return;
        }

        _plannedFor = (state.Epoch, state.PathsVersion, state.Topology.Devices.Count);
        _plan = Assign(state).PlanOf(new NodeId(machine.Id));
        IEnumerable<(string, string)> paths =
            _plan.Duties.SelectMany(duty => duty.Targets.Select(each => (duty.Device, each.Name)));
        foreach ((string, string) former in _dueAt.Keys.Except(paths).ToArray())
        {
            _dueAt.Remove(former);
            _found.Remove(former);
        }
    }

    /// <summary>Members with the same state compute the same. To shorten the run, one does so and all are charged.</summary>
    private ProbeAssignment Assign(ClusterState state)
    {
        if (world.Assignment is { } known && known.Index == state.AppliedIndex && known.Index == known.State.AppliedIndex)
        {
            machine.Charge(known.Cost);
            return known.Result;
        }

        TimeSpan began = world.CpuClock();
        ProbeAssignment result = ProbeAssignment.Of(state);
        world.Assignment = (state, state.AppliedIndex, result, world.CpuClock() - began);
        return result;
    }

    private void Report()
    {
        if (_plan?.News(_found.Values) is { Count: > 0 } news)
        {
            _isReporting = true;
            PathReport report = new() { Node = machine.Id, Incarnation = Core.Incarnation.Value, Paths = { news } };
            machine.Submit(new Command { PathReport = report }, _ => _isReporting = false);
        }
    }

    private void Probe(ProbeDuty duty)
    {
        MonotonicTime now = machine.Now;
        _budgets.TryAdd(duty.Device, (now + duty.Delay, now));
        (MonotonicTime from, MonotonicTime spent) = _budgets[duty.Device];
        foreach (ProbeTarget target in duty.Targets)
        {
            if (now < from || spent > now + (duty.Gap * (duty.Burst - 1)))
            {
                return;
            }

            if (now >= _dueAt.GetValueOrDefault((duty.Device, target.Name))
                && Core.State.Topology.FindDevice(duty.Device) is { } device)
            {
                spent = MonotonicTime.Max(spent, now) + duty.Gap;
                _budgets[duty.Device] = (from, spent);
                Read(new DeviceKey(device.Name, IsOfFile: false, device.Version), target.Name, duty.IsBatched);
            }
        }
    }

    private void Read(DeviceKey device, string target, bool isBatched)
    {
        _dueAt[(device.Name, target)] = machine.Now + Core.Settings.Fencing.ProbeEvery;
        ReadingStart start = Core.BeginReading(device, target)! with { IsBatched = isBatched };
        agents.Request(device.Name, 1, _ =>
        {
            Core.DeviceProbed(start, agents.IsOn(target), machine.Now);
            if (_dueAt.ContainsKey((device.Name, target)))
            {
                _found[(device.Name, target)] = new()
                {
                    Device = device.Name,
                    DeviceVersion = device.Version,
                    Target = target,
                    Verdict = PathVerdict.PathSound,
                };
            }
        });
    }
}
