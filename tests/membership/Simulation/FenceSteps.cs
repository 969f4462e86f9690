using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>
/// One fence operation from the moment its target hangs to its end, in a world that does the same each time it is begun: so that somebody can be killed after
/// each thing that happens to the operation, one after the other.
/// </summary>
/// <remarks>
/// What happens is whatever changes what any node has in its log, has synced, has committed or applied, what an agent is at work on, what a switch has done, or who runs.
/// Between two such things nothing changes but clocks, so nothing is left out.
/// </remarks>
internal sealed class FenceSteps
{
    private static readonly long s_patience = SimTime.Seconds(30);
    private readonly StoryWorld _story;
    private readonly bool _leaderCannot;
    private readonly bool _isLong;
    private ulong _life;
    private int _actedBefore;

    /// <param name="leaderCannot">Whether the leader has found the way to the target broken, so that another member is the executor.</param>
    /// <param name="isLong">
    /// Whether the way to the end is a long one: each attempt is delayed, one of two switches of the first level takes the order and stays on, the second level has to do it, and the
    /// switches of the first must let the target in again before it may hold anything.
    /// </param>
    public FenceSteps(bool leaderCannot, bool isLong)
    {
        _leaderCannot = leaderCannot;
        _isLong = isLong;
        _story = new StoryWorld(3, suitable: plan =>
            plan.Devices is { IsReplicated: true, HasTwoSupplies: true, AttemptsMax: 0 }
            && plan.Devices.LetsIn == isLong
            && plan.Devices.DelayBaseMs > 0 == isLong
            && plan.Fencing.OnDown == FenceKind.Reboot
            && plan.FencingLevels == (isLong ? 2 : 1));
    }

    public Machine Target { get; private set; } = null!;

    public Machine Leader { get; private set; } = null!;

    public IReadOnlyList<(string Target, string Switch, AttemptAction Action)> Acted => [.. World.Power.Acted.Skip(_actedBefore)];

    private World World => _story.World;

    /// <summary>Everything runs, everything is probed; then the target hangs.</summary>
    public void Begin()
    {
        new DeviceSetup(World).Start();
        _story.UntilReady();
        _story.Until("every path is probed", () => World.Machines.All(machine =>
            _story.Leader.Daemon!.Core.State.ReadinessOf(machine.Id).Readiness == Readiness.Ready));
        Leader = _story.Leader;
        Target = World.Machines.Last(machine => machine != Leader);
        if (_leaderCannot)
        {
            Deny();
        }

        if (_isLong)
        {
            Target.Bmcs[1].Fault = BmcFault.Lying;
        }

        _life = Target.Daemon!.Core.Incarnation.Value;
        _actedBefore = World.Power.Acted.Count;
        Target.Pause(s_patience);
        _story.Until("the target is down", () => Victim.Leader(World)?.Daemon?.Core.State.FindNode(Target.Id)!.State == NodeLifeState.Down);
    }

    /// <summary>Lets the next thing happen to the operation.</summary>
    /// <returns>False when it is over.</returns>
    public bool Next()
    {
        string before = Fingerprint();
        long end = World.Now + s_patience;
        while (World.RunOne(end))
        {
            if (IsOver())
            {
                return false;
            }

            if (Fingerprint() != before)
            {
                return true;
            }
        }

        throw new InvalidOperationException($"nothing happened for {SimTime.Text(s_patience)} and the operation is not over");
    }

    /// <summary>The machine on which an agent works on the operation, or is to.</summary>
    public Machine? Executor
    {
        get
        {
            foreach (Machine machine in World.Machines)
            {
                FenceAttempt? running = machine.Daemon?.Core.State.Operations.LastOrDefault(operation => operation.Node == Target.Id)?.Running;
                if (running is not null)
                {
                    return World.MachineOf(running.Executor.Value);
                }
            }

            return null;
        }
    }

    /// <summary>The rest of the story: everything is whole again in the end, and the operation has ended with evidence.</summary>
    public FenceOperation Finish()
    {
        World.RunUntil(World.Now + s_patience);
        new Worlds.Recovery(World).Run();
        return _story.Leader.Daemon!.Core.State.Operations.First(operation =>
            operation.Node == Target.Id && operation.Incarnation.Value == _life && operation.Kind != FenceKind.On);
    }

    // Somebody knows that the newest operation on the target has ended; where it must be let in, that is the one that did so for its next life.
    private bool IsOver() => World.Machines.Any(machine =>
        machine.Daemon?.Core.State.Operations.LastOrDefault(operation => operation.Node == Target.Id) is { Phase: FencePhase.Closed } newest
        && (newest.Kind == FenceKind.On ? newest.Incarnation.Value > _life : !_isLong));

    private void Deny()
    {
        PathReport report = new() { Node = Leader.Number, Incarnation = Leader.Daemon!.Core.Incarnation.Value };
        foreach (FenceDeviceRecord device in Leader.Daemon.Core.State.Topology.Devices.Where(device => device.Config.Targets.Names.Contains(Target.Name)))
        {
            report.Paths.Add(new PathState
            {
                Device = device.Name,
                DeviceVersion = device.Version,
                Target = Target.Name,
                Verdict = PathVerdict.PathBroken,
                Failure = "unreachable",
            });
        }

        Leader.Daemon.Submit(new Command { PathReport = report }, static _ => { });
        _story.Until("the leader's path counts as broken", () => Leader.Daemon.Core.State.ReadinessOf(Target.Id).Readiness == Readiness.Degraded);
    }

    private string Fingerprint() => string.Join(';', World.Machines.Select(Of)) + $"|{World.Power.Running}|{World.Power.Acted.Count}";

    private static string Of(Machine machine)
    {
        if (machine.Daemon is not { } daemon)
        {
            return $"{machine.IsOn}";
        }

        var status = daemon.Core.Log.Status;
        return $"{machine.IsOn} {status.Role} {status.LastIndex} {machine.Disk.SyncedLog.LastIndex} {status.CommitIndex} {daemon.Core.State.AppliedIndex}";
    }
}
