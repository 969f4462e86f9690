using Cluster.Consensus;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Raft.Faults;

/// <summary>
/// A voter that loses its leader wins the pre-vote, and is cut off in the moment in which it stands: nobody hears of its term. The leader comes back before it
/// gives up, and leads on in the earlier term, so its followers grant the stranded one nothing when it is back.
/// </summary>
internal sealed class StrandedCandidate : Fault
{
    public override string Name => "stranded-candidate";

    public override double Rarity => 0.7;

    public override void Strike(Site site, RandomStream random)
    {
        RaftWorld world = (RaftWorld)site;
        if (world.LeadingProcess is RaftProcess leader)
        {
            CutSet cut = AllFrom(world, leader.Host);
            world.Trace.Line(0, $"cut off the leader until a node starts an election: {cut}");
            cut.Apply(world.Network, both: true);
            Watch(world, random, leader, cut, world.Now + SimTime.Seconds(1));
        }
    }

    private static void Watch(RaftWorld world, RandomStream random, RaftProcess leader, CutSet cut, long end)
    {
        if (world.Now > end || world.Healing || !leader.Alive || !leader.Log.Status.IsLeader)
        {
            cut.Undo(world.Network, both: true);
            return;
        }

        if (world.RaftHosts.FirstOrDefault(host => host.Raft is { Alive: true } process && process.Log.Status.Role == LogRole.Candidate) is not RaftHost candidate)
        {
            world.After(SimTime.Ms(0.05), () => Watch(world, random, leader, cut, end));
            return;
        }

        CutSet stranded = AllFrom(world, candidate);
        world.Trace.Line(candidate.Number, $"stranded as candidate: {stranded}");
        stranded.Apply(world.Network, both: true);
        cut.Undo(world.Network, both: true);
        world.After(Within(world, random.Ms(300, 2_000)), () => stranded.Undo(world.Network, both: true));
    }

    private static CutSet AllFrom(RaftWorld world, RaftHost one) => new([one.Number], [.. world.RaftHosts.Where(host => host != one).Select(host => host.Number)]);
}
