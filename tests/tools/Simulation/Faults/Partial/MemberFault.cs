using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults.Partial;

/// <summary>
/// One lock manager, or its links, fail while all daemons are well. Often another member restarts meanwhile, so that all owe an
/// acknowledgement that none can give.
/// </summary>
internal sealed class MemberFault : PartialFault
{
    private enum Kind
    {
        Hang,
        NoRecovery,
        CutPair,
        CutFromAll,
        UnreachableJoiner,
        ServerEnds,
    }

    public override string Name => "member-fault";

    protected override void Strike(World world, RandomStream random, long span)
    {
        if (Victim.AnyHolder(world, random) is not { } member)
        {
            return;
        }

        Machine machine = member.Machine;
        Machine[] others = [.. world.Members.Where(other => other != machine)];
        Kind kind = random.Pick(Enum.GetValues<Kind>());
        world.Trace.Line(machine.Number, $"{kind} strikes {member.Endpoint}");
        switch (kind)
        {
            case Kind.Hang:
                member.Hang(span);
                break;
            case Kind.NoRecovery:
                member.BecomeDeaf();
                break;
            case Kind.CutPair when world.Plan.HasLocks && random.Chance(0.5):
                world.LockLinks.Hold(machine, random.Pick(others), span);
                break;
            case Kind.CutPair or Kind.CutFromAll:
                foreach (Machine other in kind == Kind.CutPair ? [random.Pick(others)] : others)
                {
                    world.LockLinks.Cut(machine, other, span);
                    world.LockLinks.Cut(other, machine, span);
                }

                break;
            case Kind.UnreachableJoiner:
                // Its successor reaches the others, but they do not reach it.
                member.Exit(Name);
                Array.ForEach(others, other => world.LockLinks.Cut(other, machine, span));
                break;
            default:
                member.Exit(Name);
                break;
        }

        ToyLockHolder? bystander = random.Pick(others).Holders.FirstOrDefault(holder => holder.Group == member.Group);
        if (kind == Kind.NoRecovery || random.Chance(0.6))
        {
            world.After(Within(world, random.LogMs(1, 6_000)), () => bystander?.Exit("it is restarted"));
        }
    }
}
