using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Holders;

/// <summary>
/// What has reached a holder's process and is not handled yet. It waits while the process hangs, and order is kept. The random
/// stream is the holder's own.
/// </summary>
internal sealed class HolderInbox(World world, ToyLockHolder self, RandomStream random)
{
    private readonly Queue<Action> _waiting = new();

    /// <summary>Something arrives now.</summary>
    public void Receive(Action action)
    {
        _waiting.Enqueue(action);
        Drain();
    }

    /// <summary>Something reaches the process after a moment.</summary>
    public void Post(Action action)
    {
        _waiting.Enqueue(action);
        world.After(random.Ms(0.02, 0.4), Drain);
    }

    public void Drain()
    {
        while (self.Alive && !self.Hangs && _waiting.TryDequeue(out Action? action))
        {
            action();
        }
    }
}
