using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;

namespace Cluster.Locks.InProcess.Tests;

public sealed class InspectionTests
{
    private static readonly LockQuestion Contended = new() { Topic = LockTopic.Resources, Filter = ResourceFilter.Contended };

    [Fact]
    public async Task The_master_tells_who_holds_and_who_waits_for_whom()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        HeldLock held = await cluster[0].Lock("disks/1", LockMode.PR);
        using CancellationTokenSource enough = new();
        Task<HeldLock> waiting = cluster[1].Lock("disks/1", LockMode.EX, cancellation: enough.Token);
        ResourceReport resource = null!;
        await Eventually.Holds(() => Ask(cluster, 0, Contended).Resources is [var only] && (resource = only) is not null, "the wait to be told", cluster.Describe);

        Assert.Equal("disks/1", resource.Name);
        Assert.Equal(["granted", "waiting"], resource.Locks.Select(each => each.State));
        LockReport holder = resource.Locks[0];
        Assert.Equal((cluster[0].Space.Member.Value, "PR", held.Token.Value), (holder.Member, holder.Mode, holder.Token!.Value));
        LockReport waiter = resource.Locks[1];
        Assert.Equal((cluster[1].Space.Member.Value, "EX", null), (waiter.Member, waiter.Wants, waiter.Mode));
        Assert.Equal(holder.Id, Assert.Single(waiter.WaitsFor!));
        Assert.Empty(Ask(cluster, 1, Contended).Resources);
        Assert.Equal("disks/1", Assert.Single(Ask(cluster, 0, new LockQuestion { Topic = LockTopic.Resources, Name = "disks/1" }).Resources).Name);

        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Eventually.Holds(() => Ask(cluster, 0, Contended).Resources.Count == 0, "the wait to be over", cluster.Describe);
    }

    [Fact]
    public async Task Pages_go_on_where_the_one_before_ended()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        string[] names = ["a", "b/c", "d e", "ü%2F"];
        foreach (string name in names)
        {
            await cluster[0].Lock(name, LockMode.CR);
        }

        List<string> seen = [];
        string? after = null;
        do
        {
            ResourcePage page = Ask(cluster, 0, new LockQuestion { Topic = LockTopic.Resources, After = after, Limit = 1 });
            seen.AddRange(page.Resources.Select(resource => resource.Name));
            after = page.Next;
        }
        while (after is not null && seen.Count < 10);

        Assert.Equal(Enumerable.Reverse(names), seen);
    }

    [Fact]
    public async Task A_member_counts_how_long_its_users_waited()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        HeldLock held = await cluster[0].Lock("r", LockMode.EX);
        long before = Report(cluster).Waits!.Counts.Sum();
        Task<HeldLock> waiting = cluster[0].Lock("r", LockMode.EX);
        await Task.Delay(150, TestContext.Current.CancellationToken);
        await held.DisposeAsync();
        await waiting;
        LockWaitTimes waits = Report(cluster).Waits!;
        Assert.Equal(before + 1, waits.Counts.Sum());
        Assert.Equal(1, waits.Counts.Skip(LockWaitTimes.BoundsMs.ToList().IndexOf(100) + 1).Sum());
        Assert.True(waits.TotalMs >= 140, $"{waits.TotalMs} ms");
    }

    [Fact]
    public async Task A_member_says_how_it_stands_and_what_it_waits_for()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        await cluster[0].Lock("r", LockMode.EX);
        LockMemberReport report = Report(cluster);
        Assert.Equal(("in-process", "granting", null, 1L, 1L), (report.Manager, report.State, report.WaitsFor, report.Held, report.Mastered));

        await cluster.KillAsync(cluster[1]);
        report = Report(cluster);
        Assert.Equal("stopped", report.State);
        Assert.Contains("start of the next generation", report.WaitsFor, StringComparison.Ordinal);
        Assert.Throws<FormatException>(() => cluster.Cluster.Inspect(cluster[0].Space.Member, "{\"topic\":\"Weather\"}"));
    }

    private static LockMemberReport Report(TestCluster cluster) => JsonSerializer.Deserialize(
        cluster.Cluster.Inspect(cluster[0].Space.Member, new LockQuestion { Topic = LockTopic.Member }.ToText()), InspectionJson.Default.LockMemberReport)!;

    private static ResourcePage Ask(TestCluster cluster, int member, LockQuestion question) => JsonSerializer.Deserialize(
        cluster.Cluster.Inspect(cluster[member].Space.Member, question.ToText()), InspectionJson.Default.ResourcePage)!;
}
