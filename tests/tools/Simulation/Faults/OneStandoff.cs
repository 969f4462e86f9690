using Cluster.Membership;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>
/// The only fault of the seeds that check two-node mode for single failures: the link is cut, in one direction or both, one side is lost or held up, or a power switch does not
/// answer; the next one only when both are well again. Whatever it is, one side goes on within a bounded time.
/// </summary>
internal sealed class OneStandoff : MembershipFault
{
    private static readonly long s_bound = SimTime.Seconds(15);
    private long _busyUntil;

    public override string Name => "one-standoff";

    public override double Rarity => 0.3;

    protected override void Strike(World world, RandomStream random)
    {
        if (world.Now < _busyUntil || world.Now + s_bound > world.FaultsEnd || !IsWell(world))
        {
            return;
        }

        _busyUntil = world.Now + s_bound;
        Machine victim = Victim.Any(world, random);
        Machine other = (Machine)Victim.Other(world, random, victim);
        long span = random.LogMs(100, 12_000);
        switch (random.Below(7))
        {
            case 0 or 1 or 2:
                CutSet cut = new([victim.Number], [other.Number]);
                bool both = random.Chance(0.7);
                world.Trace.Line(0, $"cut {cut} {(both ? "both ways" : "one way")} for {SimTime.Text(span)}");
                cut.Apply(world.Network, both);
                world.After(span, () => cut.Undo(world.Network, both));
                break;
            case 3:
                victim.PowerOff(Name);
                world.After(span, () => victim.PowerOn("by itself"));
                break;
            case 4:
                victim.CrashProcess(span);
                break;
            case 5:
                victim.Pause(span);
                break;
            default:
                foreach (Bmc bmc in victim.Bmcs)
                {
                    bmc.Fault = BmcFault.Unreachable;
                    world.After(span, () => bmc.Fault = BmcFault.None);
                }

                break;
        }

        world.After(s_bound - SimTime.Ms(1), () => RequireOneThatGoesOn(world));
    }

    private static void RequireOneThatGoesOn(World world)
    {
        if (!world.Members.Any(machine => machine.Daemon is Daemon daemon && daemon.Core.LeaseDeadline > machine.Clock.Now))
        {
            IEnumerable<string> waits = world.Members
                .Where(machine => machine.Daemon is not null)
                .Select(machine => $"{machine.Name} waits for {machine.Daemon!.Core.StandoffState(machine.Clock.Now)}");
            throw new ViolationException("two-node", $"{SimTime.Text(s_bound)} after a single failure neither side goes on: {string.Join("; ", waits)}");
        }
    }

    public static bool IsWell(World world) =>
        Victim.Leader(world)?.Daemon is Daemon leader
        && leader.Core.Log.Configuration is { IsJoint: false } configuration
        && configuration.Voters.Length == world.Plan.NodeCount
        && !leader.Core.State.Operations.Any(operation => operation.Phase != FencePhase.Closed)
        && world.Members.All(machine => machine.Daemon is { } daemon && daemon.Core.LeaseDeadline > machine.Clock.Now && daemon.Core.State.IsAssembled(daemon.Core.Incarnation))
        && leader.Core.State.Groups.All(group => group.Phase == GroupPhase.Ready)
        && HasItsDevices(world, leader)
        && world.Keeper.AreAllTrusted();

    /// <summary>
    /// Whether the operator is done with the fence devices, and with saying which machine counts more: who is in the middle of that has nothing to prove the other off with, or may not know
    /// whose turn is first.
    /// </summary>
    private static bool HasItsDevices(World world, Daemon leader) =>
        !world.Plan.Devices.IsReplicated
        || world.Members.All(machine => world.Plan.Devices.DevicesOf(machine.Name).All(
            device => leader.Core.State.Topology.FindDevice(device.Name) is { Config.Disabled: false })
            && (world.Plan.Quorum.TwoNodePriority.Length == 0 || machine.Daemon?.Core.State.FindNode(machine.Id) is { Labels.Count: > 0 }));
}
