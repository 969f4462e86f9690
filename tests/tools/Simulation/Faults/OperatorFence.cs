using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator asks for a node to be fenced, perhaps a healthy one, perhaps the leader.</summary>
internal sealed class OperatorFence : MembershipFault
{
    public override string Name => "operator-fence";

    public override double Rarity => 2;
    protected override void Strike(World world, RandomStream random)
    {
        Machine target = Victim.Any(world, random);
        FenceKind kind = random.Chance(0.7) ? FenceKind.Reboot : FenceKind.Off;
        string key = random.Chance(0.5) ? $"request-{random.Below(20)}" : "";
        random.Pick(world.Members).Daemon?.Submit(
            new Command
            {
                FenceOpen = new FenceOpen { Node = target.Id.Value, Kind = kind, Reason = Name, Requester = "operator", IdempotencyKey = key },
            },
            outcome =>
            {
                world.Trace.Line(target.Number, $"operator's request to fence: {outcome.Code} {outcome.Detail}");
                if (outcome.Accepted && world.Plan.HasSlowDevices && random.Chance(0.6))
                {
                    world.After(random.LogMs(10, 5_000), () => Cancel(world, random.Pick(world.Members), outcome.Id));
                }
            });
    }

    /// <summary>Slow devices leave time for a change of mind, which may meet any step of the operation.</summary>
    private static void Cancel(World world, Machine asked, ulong operation) => asked.Daemon?.Submit(
        new Command { FenceCancel = new() { Operation = operation, Who = "operator" } },
        outcome => world.Trace.Line(asked.Number, $"operator's cancellation of {operation}: {outcome.Code} {outcome.Detail}"));
}
