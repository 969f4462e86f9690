using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Machines;

/// <summary>
/// A daemon takes a member that has ended out of its group. It names the clients that still hold something, again after each
/// change, until none is left.
/// </summary>
internal sealed class Departure(World world, Daemon daemon, ToyLockHolder member)
{
    private int[] _named = [];

    public void Submit()
    {
        _named = member.HoldingClients();
        GroupLeave leave = new()
        {
            Group = member.Group,
            Member = member.Id.Value,
            Evidence = Evidence.ProcessExited,
            Holders = { _named },
        };
        daemon.Submit(new Command { GroupLeave = leave }, _ => Watch());
    }

    private void Watch()
    {
        if (_named.Length == 0 || !daemon.Alive || world.Mutant.Shell == Matrix.ShellMistake.KeepDeadHolders)
        {
            return;
        }

        world.After(SimTime.Ms(20), member.HoldingClients().Length == _named.Length ? Watch : Submit);
    }
}
