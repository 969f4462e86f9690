using Cluster.Consensus.Tests.Support;

namespace Cluster.Consensus.Tests.Node;

public class SlowElectionTests
{
    private const ulong Seeds = 20;

    [Theory]
    [InlineData(3, 0, 0, 400)]
    [InlineData(3, 500, 0, 2500)]
    [InlineData(5, 500, 0, 3000)]
    [InlineData(3, 2000, 0, 8500)]
    [InlineData(7, 2000, 0, 10_500)]
    [InlineData(3, 0, 100, 3000)]
    [InlineData(3, 0, 200, 8000)]
    [InlineData(5, 500, 200, 15_000)]
    public void A_successor_is_elected_and_stays(int voters, int syncMs, int delayMs, int withinMs)
    {
        for (ulong seed = 0; seed < Seeds; seed++)
        {
            var cluster = new SlowCluster(voters, seed) { SyncMs = _ => syncMs, DelayMs = delayMs };
            cluster.CutOff.Add(cluster.Leader!);

            Assert.True(cluster.Elects(withinMs), $"seed {seed}");
            Term term = cluster.Leader!.Status.Term;
            cluster.Pass(3000);
            Assert.Equal(term, cluster.Leader?.Status.Term);
        }
    }

    [Fact]
    public void Candidates_with_fast_disks_learn_to_wait_for_a_slow_voter()
    {
        for (ulong seed = 0; seed < Seeds; seed++)
        {
            var cluster = new SlowCluster(5, seed) { SyncMs = at => at < 2 ? 0 : 2000 };
            cluster.CutOff.Add(cluster.Leader!);
            Assert.True(cluster.Elects(withinMs: 25_000), $"seed {seed}");
        }
    }

    [Fact]
    public void Without_the_back_off_slow_disks_elect_no_leader()
    {
        var cluster = new SlowCluster(3, 1, RaftMutations.NeverBacksOff) { SyncMs = _ => 500 };
        cluster.CutOff.Add(cluster.Leader!);
        Assert.False(cluster.Elects(withinMs: 45_000));
    }

    [Fact]
    public void A_long_partition_does_not_delay_the_election_after_it()
    {
        var cluster = new SlowCluster(3, 1);
        cluster.CutOff.UnionWith(cluster.Nodes);
        cluster.Pass(30_000);
        cluster.CutOff.Clear();
        Assert.True(cluster.Elects(withinMs: 100));
    }

    [Fact]
    public void A_slow_election_does_not_delay_the_next_failover()
    {
        var cluster = new SlowCluster(5, 1) { SyncMs = at => at < 2 ? 0 : 2000 };
        cluster.CutOff.Add(cluster.Leader!);
        Assert.True(cluster.Elects(withinMs: 25_000));
        cluster.SyncMs = _ => 0;
        cluster.Pass(3000);

        cluster.CutOff.Add(cluster.Leader!);
        Assert.True(cluster.Elects(withinMs: 400));
    }
}
