using Cluster.Locks;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>The faults that L6 covers, in a cluster that has no others. One holder is paused from the start.</summary>
internal sealed class ContainmentStory(World world)
{
    // The longest that a lock link takes to change to another network.
    private const double PathChangeMs = 1_400;

    // Longer than the checker lets a request wait.
    private static readonly long s_watch = SimTime.Seconds(4);

    private readonly Stage _stage = new(world);

    private RandomStream Random => _stage.Random;

    private Machine[] Running => [.. world.Members.Where(machine => !machine.Paused)];

    public void Run()
    {
        _stage.Settle();
        world.Checks.Containment.Start();
        Machine first = Random.Pick(Running);
        PauseHolder(first, long.MaxValue);
        Restart(first);
        do
        {
            Random.Pick<Action>([RestartSome, RestartInConversion, ChangePaths, RestartBesideUnfenced, RestartBesideUnfenced])();
            _stage.Settle();
            world.Checks.Containment.AllNodesBack();
        }
        while (world.Now < world.FaultsEnd);
    }

    /// <summary>It may have requests and conversions in flight.</summary>
    private void PauseHolder(Machine machine, long until)
    {
        if (machine.LockNode!.Clients.Find(each => !each.IsPaused && each.Locks.Exists(entry => entry.IsHeld)) is { } holder)
        {
            world.Trace.Line(machine.Number, $"{holder} is paused");
            holder.PausedUntil = until;
        }
    }

    /// <summary>Often the successor ends too, in the middle of taking over.</summary>
    private void Restart(params Machine[] machines)
    {
        for (int left = Random.Pick([1, 1, 2, 3]); left > 0; left--)
        {
            foreach (Machine machine in machines)
            {
                ServerRestart.End(world, machine, Random);
                _stage.Wait(Random.LogMs(0.1, 500));
            }

            _stage.Expect("L6", "the next lock servers join", s_watch, () => machines.All(each => each.LockNode!.Server != null));
            _stage.Wait(Random.LogMs(1, 400));
        }

        _stage.Wait(s_watch);
    }

    /// <summary>One server, or all at once.</summary>
    private void RestartSome()
    {
        Machine machine = Random.Pick(Running);
        PauseHolder(machine, world.Now + Random.LogMs(100, 20_000));
        Restart(Random.Chance(0.25) ? Running : [machine]);
    }

    /// <summary>A server ends with a conversion in flight that may let a waiter in. Both clients keep what they have.</summary>
    private void RestartInConversion()
    {
        Machine machine = Random.Pick(Running);
        IEnumerable<LockClient[]> pairs =
            from holder in machine.LockNode!.Clients
            where !holder.IsPaused
            from held in holder.Locks
            where held is { IsHeld: true, IsAsking: true } && held.Mode == held.Asked
            from waiter in Running.Where(each => each != machine).SelectMany(each => each.LockNode!.Clients)
            where waiter.Locks.Exists(wanted => wanted.IsAsking && wanted.Resource == held.Resource
                && !LockCompatibility.AreCompatible(held.Before, wanted.Asked)
                && LockCompatibility.AreCompatible(held.Asked, wanted.Asked))
            select new[] { holder, waiter };
        for (long end = world.Now + s_watch; world.RunOne(end);)
        {
            if (pairs.FirstOrDefault() is { } both)
            {
                Array.ForEach(both, client => client.PausedUntil = Math.Max(client.PausedUntil, world.Now + s_watch));
                break;
            }
        }

        Restart(machine);
    }

    /// <summary>To the lock cores, the loss of a network is that every link drops what it is given, and is then reset.</summary>
    private void ChangePaths()
    {
        foreach (Machine from in Running)
        {
            foreach (Machine to in Running.Where(each => each != from))
            {
                world.LockLinks.Cut(from, to, Random.Ms(PathChangeMs / 2, PathChangeMs));
            }
        }

        Restart(Random.Chance(0.5) ? [Random.Pick(Running)] : []);
    }

    /// <summary>A machine hangs with its holders, and can't be fenced. Of five, a second may follow.</summary>
    private void RestartBesideUnfenced()
    {
        List<Bmc> broken = [];
        do
        {
            Machine victim = Random.Pick(Running);
            broken.AddRange(victim.Bmcs);
            broken.ForEach(bmc => bmc.Fault = BmcFault.Unreachable);
            world.Checks.Containment.NodeLost();
            new Failures(world, _stage).Hang(victim);
            _stage.Wait(Random.Ms(200, 2_000)); // Every server learns that it is down.
            for (int left = Random.Pick([1, 2]); left > 0; left--)
            {
                RestartSome();
            }
        }
        while (Running.Length > 3 && Random.Chance(0.5));

        broken.ForEach(bmc => bmc.Fault = BmcFault.None);
    }
}
