using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>S8: no two processes that truly live, and can reach what they share, hold one resource.</summary>
internal sealed class ExclusionChecker(World world, Facts facts) : Checker(world)
{
    public override string Rule => "S8";

    public override void Granted(ToyLockHolder holder, int resource, ulong token)
    {
        foreach (Machine machine in World.Machines.Where(machine => !machine.IsCutOff))
        {
            foreach (ToyClient client in machine.Clients.Where(each => !facts.IsLeftToItsLease(each.Server)))
            {
                if (client.IsHolding && client.Server.Group == holder.Group && client.Resource == resource)
                {
                    Fail($"{holder.Endpoint} takes {holder.Group}/{resource}, which {client} holds");
                }
            }

            foreach (ToyLockHolder other in machine.Holders)
            {
                if (other != holder && other.Alive && other.Group == holder.Group && other.Holds(resource)
                    && !facts.IsLeftToItsLease(other))
                {
                    Fail($"{holder.Endpoint} takes {holder.Group}/{resource}, which {other.Endpoint} holds");
                }
            }
        }
    }
}
