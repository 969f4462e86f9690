using Cluster.Consensus;

namespace Cluster.Membership.Tests;

/// <summary>A new daemon on one of two nodes, which never hears its peer.</summary>
public sealed class RestartPointTests
{
    private static readonly MonotonicTime s_start = new(1_000_000_000_000);
    private static readonly RestartPoint s_point = new(new Term(2), default, default, s_start + TimeSpan.FromSeconds(1));

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.TakeStalePoint)]
    public void A_point_counts_only_in_time_and_for_the_same_log(RestartMutations mutant)
    {
        RestartPoint[] stale =
        [
            s_point with { ValidUntil = s_start },
            s_point with { Term = new Term(1) },
            s_point with { LastIndex = new LogIndex(5) },
        ];

        Assert.True(GetsInStep(s_point, mutant));
        Assert.All(stale, point => Assert.Equal(mutant != RestartMutations.None, GetsInStep(point, mutant)));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.InStepBeforeJoin)]
    public void After_a_crash_it_is_not_in_step(RestartMutations mutant) =>
        Assert.Equal(mutant != RestartMutations.None, GetsInStep(null, mutant));

    private static bool GetsInStep(RestartPoint? point, RestartMutations mutant)
    {
        (NodeId self, NodeId peer) = (new NodeId(1), new NodeId(2));
        MembershipTiming timing = new();
        RaftOptions raft = new()
        {
            Self = self,
            Voters = [self, peer],
            Seed = 1,
            HeartbeatInterval = timing.HeartbeatInterval,
            ElectionTimeoutMin = timing.ElectionTimeoutMin,
            ElectionTimeoutMax = timing.ElectionTimeoutMax,
        };
        MembershipOptions options = new()
        {
            Self = self,
            Nodes = [new(self, "n1"), new(peer, "n2")],
            Nonce = 42,
            BootId = "boot-1",
            Timing = timing,
            Quorum = new QuorumPolicy { TwoNode = true },
            Resumes = new Incarnation(2),
            RestartPoint = point,
            RestartMutations = mutant,
        };
        RecoveredLog log = new(new HardState(s_point.Term, peer), null, []);
        ClusterNode node = new(options, new RaftNode(raft, log, s_start), s_start, 0);
        for (int step = 1; step <= 300; step++)
        {
            node.Tick(s_start + TimeSpan.FromMilliseconds(10 * step), 0);
            node.Effects.Clear();
        }

        return node.Log.Status.IsInStep;
    }
}
