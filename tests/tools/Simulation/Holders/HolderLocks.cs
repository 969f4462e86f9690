using Cluster.Membership.Protocol;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Holders;

/// <summary>
/// What a holder holds: the resources that it grants to itself or, in a world with real locks, its <see cref="LockMember"/>. The
/// random stream is the holder's own.
/// </summary>
internal sealed class HolderLocks(World world, ToyLockHolder self, HolderView view, RandomStream random)
{
    private readonly bool[] _holds = new bool[ToyLockHolder.Resources];
    private readonly Queue<ClusterEvent> _changes = new();
    private LockMember? _member;
    private uint _grants;

    public bool Holds(int resource) => _holds[resource];

    /// <summary>Passes a change of the group on to the lock core, as soon as that can take it.</summary>
    public void Follow(ClusterEvent change)
    {
        _changes.Enqueue(change);
        Feed();
    }

    /// <summary>The lock core needs the answer to the join, which may come after the group's first changes.</summary>
    public void Feed()
    {
        if (self.MemberKnown && !self.HasEnded && world.Plan.HasSessionsIn(self.Group))
        {
            // Its group may not change before it has taken over the former's holders.
            _member ??= new LockMember(world, self);
        }

        while (self.MemberKnown && !self.HasEnded && _changes.TryDequeue(out ClusterEvent? change))
        {
            (_member ??= new LockMember(world, self)).Follow(change);
        }
    }

    /// <summary>Gives the lock core its turn, if there is one. There is none before the holder has a daemon.</summary>
    public void Tick(Daemon? daemon) => _member?.Tick(daemon!);

    /// <summary>Gives up some of the resources that it holds, and takes those that it may.</summary>
    public void Manage()
    {
        for (int resource = 0; resource < ToyLockHolder.Resources; resource++)
        {
            if (_holds[resource])
            {
                if (random.Chance(0.15))
                {
                    Release(resource);
                }
            }
            else if (view.MayGrant(resource) && self.Machine.Clock.Now < self.LeaseDeadline)
            {
                Grant(resource);
            }
        }
    }

    /// <summary>Gives up the resources that another member masters in the new generation.</summary>
    public void ReleaseUnmastered()
    {
        for (int resource = 0; resource < ToyLockHolder.Resources; resource++)
        {
            if (_holds[resource] && !view.IsMaster(resource))
            {
                Release(resource);
            }
        }
    }

    public void ReleaseAll()
    {
        if (_member?.End() == true && world.Plan.HasClients(self.Group))
        {
            self.Machine.Clients.Add(new ToyClient(world, self, resource: 0, world.Now + random.LogMs(20, 10_000)));
        }

        for (int resource = 0; resource < ToyLockHolder.Resources; resource++)
        {
            if (_holds[resource] && world.Plan.HasClients(self.Group))
            {
                // The lock was a client's, which may take long to notice that its server is gone.
                self.Machine.Clients.Add(new ToyClient(world, self, resource, world.Now + random.LogMs(20, 10_000)));
            }

            if (_holds[resource])
            {
                Release(resource);
            }
        }
    }

    private void Grant(int resource)
    {
        ulong token = (view.Generation << 32) | ++_grants;
        _holds[resource] = true;
        world.Trace.Line(
            self.Machine.Number,
            $"{self.Endpoint} holds {self.Group}/{resource} token {token >> 32}.{token & uint.MaxValue}");
        world.Checks.Granted(self, resource, token);
    }

    private void Release(int resource)
    {
        _holds[resource] = false;
        world.Trace.Line(self.Machine.Number, $"{self.Endpoint} gives up {self.Group}/{resource}");
    }
}
