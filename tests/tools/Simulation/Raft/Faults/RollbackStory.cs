using Cluster.Consensus;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Raft.Faults;

/// <summary>
/// One voter at a time goes back to a copy of its disk, while its peers run and so remember. The leader stays or is cut off, and
/// the voter may restart before it has caught up.
/// </summary>
internal sealed class RollbackStory(RaftWorld world)
{
    private const int MaxWaits = 400;

    private readonly RandomStream _random = world.Stream("rollback");

    private RaftHost[] Voters => [.. world.RaftHosts.Take(world.Plan.Voters)];

    public void Run()
    {
        while (world.Now < world.FaultsEnd)
        {
            Settle();
            RaftHost victim = _random.Pick(Voters);
            Action restore = Copy(victim);
            LogIndex held = Settle();

            // Time for the receipts to reach all voters.
            Pass(400, 600);
            RaftHost? cutOff = _random.Chance(0.6) ? world.LeadingProcess?.Host : null;
            victim.RollBack(restore, held);
            Action mend = CutOff(cutOff);
            Pass(100, 2_000);
            if (_random.Chance(0.3))
            {
                victim.CrashProcess(_random.Ms(1, 100));
            }

            Pass(500, 1_500);
            mend();
        }

        Settle();
    }

    // A leader that is cut off meanwhile leaves entries on the copy that are never committed.
    private Action Copy(RaftHost victim)
    {
        Action mend = CutOff(_random.Chance(0.5) ? victim : null);
        Pass(1, 800);
        Action restore = victim.Disk.Copy();
        mend();
        Pass(1, 1_000);
        return restore;
    }

    private Action CutOff(RaftHost? host)
    {
        CutSet cut = new(host is null ? [] : [host.Number], [.. Voters.Where(each => each != host).Select(each => each.Number)]);
        cut.Apply(world.Network, both: true);
        return () => cut.Undo(world.Network, both: true);
    }

    /// <summary>Waits until all voters may vote, and hold an entry that is committed from now on.</summary>
    private LogIndex Settle()
    {
        LogIndex next = world.Checks.Truth.Last.Next;
        for (int waits = 0; Voters.FirstOrDefault(host => !Holds(host, next)) is { } late; waits++)
        {
            if (waits == MaxWaits)
            {
                throw new ViolationException("L1", $"{late.Name} has not caught up with {next}, or still withholds its vote");
            }

            Pass(40, 60);
        }

        return next;
    }

    private static bool Holds(RaftHost host, LogIndex index) =>
        host.Raft is { Log.RolledBack.Count: 0 } process && process.State.Applied >= index && host.Disk.Holds(index);

    private void Pass(double minMs, double maxMs) => world.RunUntil(world.Now + _random.Ms(minMs, maxMs));
}
