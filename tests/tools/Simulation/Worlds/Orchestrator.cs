using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;

namespace Cluster.Simulation.Worlds;

/// <summary>Takes the steps that the daemons' duties name, without any check of its own.</summary>
internal sealed class Orchestrator(World world)
{
    /// <summary>The machine that has no workload, and so can't act when it leads.</summary>
    public const uint Outsider = 3;

    public static readonly TimeSpan ReleaseWait = TimeSpan.FromSeconds(2);

    private readonly RandomStream _random = world.Stream("orchestrator");

    /// <summary>In some worlds the API server needs every machine.</summary>
    private bool IsAway => world.Plan.Seed % 3 == 0 && world.Members.Any(machine => machine.Daemon is null);

    public void Start()
    {
        if (world.Plan.HasWorkloads)
        {
            world.After(_random.LogMs(20, 800), Poll);
        }
    }

    private static void Report(Daemon daemon, OperationId operation, ReleaseStepKind step) =>
        daemon.Submit(new Command { ReleaseReport = new() { Operation = operation.Value, Step = step } }, static _ => { });

    private void Poll()
    {
        foreach (Machine machine in world.Members.ToArray())
        {
            if (machine.Daemon is { Paused: false } daemon
                && daemon.Core.ReleaseDutyAt(machine.Clock.Now) is { IsMine: true } duty)
            {
                Act(daemon, duty);
            }
        }

        Start();
    }

    private void Act(Daemon daemon, ReleaseDuty duty)
    {
        foreach (OwedRelease owed in duty.Owed)
        {
            world.Checks.Releases.Releasing(daemon, owed);
            ReleaseStepKind next = owed.IsTainted ? ReleaseStepKind.PodsDeleted : ReleaseStepKind.Tainted;
            Report(daemon, owed.Operation, IsAway ? ReleaseStepKind.Delayed : next);
        }

        ClusterState state = daemon.Core.State;
        if (!IsAway && state.Releases.FirstOrDefault(each => state.FindNode(each.Node)!.State == NodeLifeState.Up) is { } back)
        {
            Report(daemon, back.Id, ReleaseStepKind.Untainted);
        }
    }
}
