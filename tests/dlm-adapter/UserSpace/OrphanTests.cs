using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class OrphanTests
{
    private const int OrphansLeft = 4212;
    private static readonly LockRequestOptions Persistent = new() { Flags = LockFlags.Persistent | LockFlags.ValBlk };
    private static readonly LockRequestOptions Orphan = new() { Flags = LockFlags.Orphan | LockFlags.ValBlk };

    [Fact]
    public async Task The_persistent_lock_of_a_killed_process_excludes_others_until_it_is_adopted()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        LockdClient other = await cluster[1].ConnectAsync();
        LockdClient next = await cluster[0].ConnectAsync();
        await using HolderProcess holder = await HolderProcess.StartAsync(cluster[0].Socket, "r", LockFlags.Persistent);
        Task<HeldLock> waits = other.LockAsync("r", LockMode.PR).AsTask();
        Assert.Empty(await next.GetOrphansAsync());
        holder.Kill();
        await Eventually.Holds(() => next.GetOrphansAsync().AsTask().Result.Count == 1, "the orphan");
        Assert.Equal(new OrphanedLock("r", LockMode.EX, holder.Id), Assert.Single(await next.GetOrphansAsync()));
        Assert.False(waits.IsCompleted);
        await Eventually.Holds(() => cluster[0].Logger.Count(OrphansLeft) == 1, "a line in the log");

        LockNotAvailableException mode = await Assert.ThrowsAsync<LockNotAvailableException>(() => next.LockAsync("r", LockMode.PR, Orphan).AsTask());
        Assert.Contains("its orphans are held in EX", mode.Message, StringComparison.Ordinal);
        HeldLock adopted = await Eventually.Ends(next.LockAsync("r", LockMode.EX, Orphan).AsTask(), "the adoption");
        Assert.True(adopted.Token > holder.Token); // what the killed process has still on its way can be refused
        Assert.Equal((32, false), (adopted.ValueBlock.Length, adopted.IsValueValid));
        Assert.Empty(await next.GetOrphansAsync());
        await adopted.UnlockAsync();
        await Eventually.Ends(waits, "who waited");
    }

    [Fact]
    public async Task An_orphan_moves_to_a_new_master_with_everything_else()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        LockdClient first = await cluster[0].ConnectAsync(); // the first user masters a resource
        await first.LockAsync("r", LockMode.NL);
        LockdClient leaves = await cluster[1].ConnectAsync();
        await leaves.LockAsync("r", LockMode.PW, Persistent);
        await first.DisposeAsync();
        HeldLock reader = await leaves.LockAsync("shared", LockMode.PR, Persistent);
        Task up = reader.ConvertAsync(LockMode.EX, new() { Flags = LockFlags.ValBlk }).AsTask();
        await Eventually.Ends(up, "the conversion");
        await leaves.LockAsync("gone", LockMode.EX);
        await leaves.DisposeAsync();
        TestNode master = cluster[0];
        await master.Lockd.DisposeAsync();
        cluster.Nodes.Remove(master);
        await cluster.UntilReadyAsync();

        LockdClient elsewhere = await cluster[1].ConnectAsync();
        await (await Eventually.Ends(elsewhere.LockAsync("gone", LockMode.EX).AsTask(), "what was not persistent")).UnlockAsync();
        await Assert.ThrowsAsync<LockNotAvailableException>(() => elsewhere.LockAsync("r", LockMode.PR, LockRequestOptions.NoQueue).AsTask());
        await Assert.ThrowsAsync<OrphanNotFoundException>(() => elsewhere.LockAsync("r", LockMode.PW, Orphan).AsTask());
        LockdClient here = await cluster[0].ConnectAsync();
        Assert.Equal(["r", "shared"], (await here.GetOrphansAsync()).Select(o => o.Resource));
        await using HeldLock adopted = await Eventually.Ends(here.LockAsync("r", LockMode.PW, Orphan).AsTask(), "the adoption");
        Assert.Equal(LockMode.PW, adopted.Mode);
        await master.DisposeAsync();
    }

    [Fact]
    public async Task An_adoption_that_is_given_up_leaves_the_orphan()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        await (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.NL); // the first user masters it
        LockdClient leaves = await cluster[1].ConnectAsync();
        await leaves.LockAsync("r", LockMode.EX, Persistent);
        await leaves.DisposeAsync();
        LockdClient client = await cluster[1].ConnectAsync();
        await Eventually.Holds(() => client.GetOrphansAsync().AsTask().Result.Count == 1, "the orphan");
        await using TestNode master = await cluster.LoseAsync(cluster[0]);
        await Assert.ThrowsAsync<LockTimeoutException>(
            () => client.LockAsync("r", LockMode.EX, Orphan with { Timeout = TimeSpan.FromMilliseconds(30) }).AsTask());
        cluster.Cluster.ProveStopped(master.Node);
        await cluster.UntilReadyAsync();
        Assert.Single(await client.GetOrphansAsync());
        await using HeldLock adopted = await Eventually.Ends(client.LockAsync("r", LockMode.EX, Orphan).AsTask(), "the adoption");
    }

    [Fact]
    public async Task Sub_locks_can_not_outlive_their_parent()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockdClient client = await cluster[0].ConnectAsync();
        HeldLock parent = await client.LockAsync("r", LockMode.PR, Persistent);
        await parent.LockAsync("x", LockMode.EX);
        ArgumentException refused = await Assert.ThrowsAnyAsync<ArgumentException>(() => parent.LockAsync("y", LockMode.EX, Persistent).AsTask());
        Assert.Contains("a sub-lock ends with its parent", refused.Message, StringComparison.Ordinal);
        await client.DisposeAsync();
        LockdClient next = await cluster[0].ConnectAsync();
        HeldLock adopted = await Eventually.Ends(AdoptAsync(next), "the adoption");
        await Eventually.Ends(adopted.LockAsync("x", LockMode.EX).AsTask(), "the sub-lock's resource");
    }

    // The session before may not have ended yet.
    private static async Task<HeldLock> AdoptAsync(LockdClient client)
    {
        while (true)
        {
            try
            {
                return await client.LockAsync("r", LockMode.PR, Orphan);
            }
            catch (OrphanNotFoundException)
            {
                await Task.Delay(5);
            }
        }
    }
}
