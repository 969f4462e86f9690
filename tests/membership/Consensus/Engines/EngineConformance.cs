using Cluster.Client;

namespace Cluster.Consensus.Tests.Engines;

public sealed class BuiltInEngineConformance() : EngineConformance(ConsensusEngine.BuiltIn);

public sealed class DotNextEngineConformance() : EngineConformance(ConsensusEngine.DotNext);

/// <summary>What the duties rely on, of every engine, on the real clock.</summary>
[Tier(Tier.Default)]
public abstract class EngineConformance(ConsensusEngine engine)
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    public async Task What_is_committed_reaches_all_and_outlives_a_power_cut_of_all(int voters)
    {
        await using LiveCluster cluster = new(engine, voters);
        byte first = await cluster.CommitAsync();
        Term before = cluster.Look(() => cluster.Nodes.Max(node => node.Log.Status.Term));

        await Task.WhenAll(cluster.Nodes.Select(node => cluster.CrashAsync(node)));
        cluster.Do(() => Array.ForEach(cluster.Nodes, node => node.Start()));

        await cluster.AllHaveAsync(first, cluster.Nodes);
        Assert.True(cluster.Look(() => cluster.Nodes.Max(node => node.Log.Status.Term)) > before);
    }

    [Fact]
    public async Task A_leader_that_is_cut_off_commits_nothing_answers_no_read_and_is_replaced_after_its_lease()
    {
        await using LiveCluster cluster = new(engine, 3);
        LiveNode old = null!;
        await cluster.UntilAsync("a leader", () => (old = cluster.Leader!) is not null && CutOffWithWork(old));

        byte later = await cluster.CommitAsync();
        await cluster.UntilAsync("the read to be refused", () => old.Reads.Count > 0 && !old.Log.Status.IsLeader);
        Assert.True(cluster.Look(() => Assert.Single(old.Reads).IsRefused));
        cluster.Do(() => old.IsCutOff = false);

        await cluster.AllHaveAsync(later, cluster.Nodes);
        Assert.False(cluster.Look(() => old.State.Contains(200)));

        static bool CutOffWithWork(LiveNode leader) =>
            leader.IsCutOff = leader.Log.TryPropose(new byte[] { 200 }, BootTime.Now, out _)
                && leader.Log.TryRead(1, BootTime.Now);
    }

    [Fact]
    public async Task Nothing_is_committed_while_the_disks_of_a_majority_stall_and_the_leader_stays_confirmed()
    {
        await using LiveCluster cluster = new(engine, 3);
        (LiveNode leader, LogIndex index, MonotonicTime since) = (null!, default, default);
        await cluster.UntilAsync("a leader that all follow", () =>
        {
            (leader, since) = (cluster.Leader!, BootTime.Now);
            bool isReady = leader is not null
                && cluster.Nodes.All(node => leader.Log.HeardAt(node.Id) > leader.Log.Status.LeaderSince);
            Array.ForEach(cluster.Nodes, node => node.IsDiskStalled = isReady && node != leader);
            return isReady && leader!.Log.TryPropose(new byte[] { 200 }, since, out index);
        });

        // A machine that is too busy may depose it all the same; then nothing can be committed either.
        await cluster.UntilAsync(
            "two election timeouts to pass",
            () =>
                leader.Log.Status is var status && (!status.IsLeader || status.ConfirmedAt - since > TimeSpan.FromSeconds(0.6)));
        Assert.True(cluster.Look(() => cluster.Nodes.All(node => node.Applied < index)));
        cluster.Do(() => Array.ForEach(cluster.Nodes, node => node.IsDiskStalled = false));
        await cluster.AllHaveAsync(await cluster.CommitAsync(), cluster.Nodes);
    }

    [Fact]
    public async Task A_read_on_any_node_covers_what_was_committed_before()
    {
        await using LiveCluster cluster = new(engine, 3);
        await cluster.CommitAsync();
        LogIndex committed = cluster.Look(() => cluster.Nodes.Max(node => node.Applied));
        foreach (LiveNode node in cluster.Nodes)
        {
            await cluster.UntilAsync($"a read on {node.Id}", () =>
            {
                node.Log.TryRead(7, BootTime.Now);
                return node.Reads.Any(read => !read.IsRefused);
            });
            Assert.True(
                cluster.Look(() => node.Reads.All(read => read.Context == 7 && (read.IsRefused || read.Index >= committed))));
        }
    }

    [Fact]
    public async Task A_node_that_was_away_is_sent_a_snapshot_and_starts_from_it()
    {
        await using LiveCluster cluster = new(engine, 3);
        await cluster.AllHaveAsync(await cluster.CommitAsync(), cluster.Nodes);
        LiveNode away = cluster.Nodes[2];
        LogIndex had = cluster.Look(() => away.Log.Status.LastIndex);
        await cluster.CrashAsync(away);
        await Eventually.Holds(
            async () =>
            {
                await cluster.CommitAsync();
                cluster.Do(() => Array.ForEach(
                    cluster.Nodes[..2], node => node.Log.Compact(node.Applied, node.State.ToArray(), BootTime.Now)));
                return cluster.Look(() => cluster.Nodes[..2].All(node => node.Log.Status.FirstIndex > had + 3));
            },
            "both logs to be shortened");

        cluster.Do(away.Start);
        byte last = await cluster.CommitAsync();
        await cluster.AllHaveAsync(last, cluster.Nodes);
        Assert.NotEqual(0, cluster.Look(() => away.Restores));

        await cluster.CrashAsync(away);
        cluster.Do(away.Start);
        await cluster.AllHaveAsync(last, cluster.Nodes);
    }

    [Fact]
    public async Task One_voter_becomes_three_others_by_single_changes()
    {
        await using LiveCluster cluster = new(engine, voters: 1, others: 3);
        byte first = await cluster.CommitAsync();
        foreach (NodeId id in cluster.Nodes[1..].Select(node => node.Id))
        {
            await cluster.ChangeAsync(ConfigurationStep.Add(id), now => now.IsMember(id));
            await cluster.ChangeAsync(ConfigurationStep.Promote(id), now => now.IsVoter(id));
        }

        NodeId initial = cluster.Nodes[0].Id;
        await cluster.ChangeAsync(ConfigurationStep.Remove(initial), now => !now.IsMember(initial));
        await cluster.CrashAsync(cluster.Nodes[0]);
        await cluster.CrashAsync(await cluster.LeaderAsync());

        LiveNode[] left = [.. cluster.Nodes.Where(node => node.IsRunning)];
        await cluster.AllHaveAsync(await cluster.CommitAsync(), left);
        await cluster.AllHaveAsync(first, left);
    }

    [Fact]
    public async Task A_voter_that_lost_its_disk_takes_no_part_until_it_has_had_no_vote()
    {
        await using LiveCluster cluster = new(engine, 3);
        byte first = await cluster.CommitAsync();
        await cluster.AllHaveAsync(first, cluster.Nodes);
        LiveNode empty = cluster.Nodes[2];
        await cluster.CrashAsync(empty, losesDisk: true);
        cluster.Do(empty.Start);

        await cluster.UntilAsync("the leader to notice", () => cluster.Leader?.Log.HasLostLog(empty.Id) ?? false);
        Assert.True(cluster.Look(() => empty.Log is { FoundingWait: not null, Status: { Term.Value: 0, LastIndex.Value: 0 } }));
        await cluster.ChangeAsync(ConfigurationStep.Demote(empty.Id), now => !now.IsVoter(empty.Id));
        await cluster.ChangeAsync(ConfigurationStep.Promote(empty.Id), now => now.IsVoter(empty.Id));

        await cluster.CrashAsync(cluster.Nodes[0]);
        await cluster.AllHaveAsync(await cluster.CommitAsync(), cluster.Nodes[1..]);
        await cluster.AllHaveAsync(first, empty);
    }
}
