using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// One orderly restart at a time in a healthy cluster. Often a lock manager restarts meanwhile, so that its group waits for the
/// absent daemon for longer than a member may take. Now and then the daemon is late, or an operator has its node fenced.
/// </summary>
internal sealed class OneRestart : MembershipFault
{
    /// <summary>Longer than a member may take to acknowledge.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(13);

    public override string Name => "one-restart";

    public override double Rarity => 0.1;

    public override double Share => 1;

    protected override void Strike(World world, RandomStream random)
    {
        if (!IsWhole(world) || Victim.Any(world, random) is not { Daemon: { } daemon } machine)
        {
            return;
        }

        // Without its peer, one of two nodes can commit no order to fence.
        double kind = random.Between(0, world.Members.Count > 2 ? 1 : 0.7);
        long away = kind < 0.4 ? random.LogMs(20, 3_000) : kind < 0.7 ? random.Ms(9_000, 10_500) : random.Ms(16_000, 18_000);
        DaemonRestart.Begin(world, daemon, Grace, away, () =>
        {
            world.Checks.Restarts.Exited(daemon, away, isToBeKept: kind < 0.7);
            if (kind >= 0.85)
            {
                FenceOpen open = new() { Node = machine.Id.Value, Kind = FenceKind.Reboot, Reason = Name, Requester = "ada" };
                Victim.Leader(world)?.Daemon!.Submit(new Command { FenceOpen = open }, static _ => { });
            }
            else if (kind >= 0.7)
            {
                // The late daemon finds its node down, and not yet switched off.
                SetBmcs(machine, BmcFault.Unreachable);
                world.After(away + SimTime.Seconds(1), () => SetBmcs(machine, BmcFault.None));
            }
            else if (random.Chance(0.7))
            {
                Victim.AnyHolder(world, random)?.Exit("it is restarted");
            }
        });
    }

    private static void SetBmcs(Machine machine, BmcFault fault)
    {
        foreach (Bmc bmc in machine.Bmcs)
        {
            bmc.Fault = fault;
        }
    }

    public static bool IsWhole(World world) =>
        Victim.Leader(world)?.Daemon?.Core.State is { OpenOperations.Count: 0 } state
        && state.Groups.Count == world.Plan.Groups.Count + (world.Plan.HasKernels ? 1 : 0)
        && world.Members.All(machine => machine.Kernel is not { IsAbandoned: true })
        && state.Groups.All(group => group.Phase == GroupPhase.Ready && group.Members.Count == world.Members.Count)
        && state.Nodes.All(node => !node.IsRestarting && state.IsAssembled(node.Incarnation))
        && world.Members.All(machine => machine.Daemon is { IsPreparingRestart: false, Core.IsResuming: false });
}
