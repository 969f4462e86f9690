using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class InspectionTests
{
    [Fact]
    public async Task The_lockd_that_keeps_orphans_tells_of_them()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        LockdClient leaves = await cluster[1].ConnectAsync();
        foreach (string name in (string[])["c", "a", "b"])
        {
            await leaves.LockAsync(name, LockMode.EX, new LockRequestOptions { Flags = LockFlags.Persistent });
        }

        await leaves.LockAsync("gone", LockMode.EX);
        Assert.Empty(Ask(cluster, 1, null).Resources);
        await leaves.DisposeAsync();
        await Eventually.Holds(() => Ask(cluster, 1, null).Resources.Count == 2, "the orphans to be told");

        ResourcePage first = Ask(cluster, 1, null);
        Assert.Equal(["a", "b"], first.Resources.Select(resource => resource.Name));
        Assert.Equal(("EX", true), (first.Resources[0].Locks[0].Mode, first.Resources[0].Locks[0].Orphan));
        ResourcePage second = Ask(cluster, 1, first.Next);
        Assert.Equal(("c", null), (Assert.Single(second.Resources).Name, second.Next));
        Assert.Empty(Ask(cluster, 0, null).Resources);
    }

    [Fact]
    public async Task An_operator_gives_up_orphans_by_resource_or_by_the_process_that_left_them()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        LockdClient leaves = await cluster[1].ConnectAsync();
        foreach (string name in (string[])["a", "b", "c"])
        {
            await leaves.LockAsync(name, LockMode.EX, new LockRequestOptions { Flags = LockFlags.Persistent | LockFlags.ValBlk });
        }

        await leaves.DisposeAsync();
        LockdClient next = await cluster[0].ConnectAsync();
        await next.LockAsync("b", LockMode.NL); // Keeps the value block, even if the next request reaches the master late.
        Task<HeldLock> waits = next.LockAsync("b", LockMode.PR, new LockRequestOptions { Flags = LockFlags.ValBlk }).AsTask();
        await Eventually.Holds(() => Ask(cluster, 1, null).Next is not null, "the orphans");
        await Eventually.Holds(() => cluster[0].Lockd.GetStatus("s")!.Counters.Waiting == 1, "the request to wait");
        Assert.Equal(0, Purge(cluster, new LockQuestion { Topic = LockTopic.PurgeOrphans, Name = "none" }));
        Assert.Equal(0, Purge(cluster, new LockQuestion { Topic = LockTopic.PurgeOrphans, Process = Environment.ProcessId + 1 }));
        Assert.Equal(1, Purge(cluster, new LockQuestion { Topic = LockTopic.CountOrphans, Name = "b" }));
        Assert.Equal(3, Purge(cluster, new LockQuestion { Topic = LockTopic.CountOrphans, Process = Environment.ProcessId }));
        Assert.False(waits.IsCompleted);

        Assert.Equal(1, Purge(cluster, new LockQuestion { Topic = LockTopic.PurgeOrphans, Name = "b" }));
        HeldLock granted = await Eventually.Ends(waits, "who waited for an orphan");
        Assert.False(granted.IsValueValid);
        Assert.Equal(2, Purge(cluster, new LockQuestion { Topic = LockTopic.PurgeOrphans, Process = Environment.ProcessId }));
        Assert.Empty(Ask(cluster, 1, null).Resources);
    }

    private static int Purge(TestCluster cluster, LockQuestion order) =>
        JsonSerializer.Deserialize(cluster.Cluster.Inspect(cluster.Cluster.Joined[1], order.ToText()), InspectionJson.Default.PurgeReport)!.Purged;

    private static ResourcePage Ask(TestCluster cluster, int member, string? after) => JsonSerializer.Deserialize(
        cluster.Cluster.Inspect(
            cluster.Cluster.Joined[member],
            new LockQuestion { Topic = LockTopic.Resources, Filter = ResourceFilter.Orphaned, After = after, Limit = 2 }.ToText()),
        InspectionJson.Default.ResourcePage)!;
}
