using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Locks.InProcess.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Locks.Clients.Tests;

/// <summary>Drains, restarts and a test's own time in an <see cref="InMemoryCluster"/>.</summary>
public sealed class InMemoryEventTests
{
    private static readonly LockSpaceSettings s_settings = new() { Name = "s" };

    [Fact]
    public async Task A_drain_asks_to_leave_until_it_is_cancelled()
    {
        await using InMemoryCluster cluster = new();
        InMemoryNode node = cluster.AddNode("n1");
        LockSpace space = await node.JoinAsync(s_settings);
        HeldLock held = await space.LockAsync("r", LockMode.EX);

        node.Drain();
        await Eventually.Holds(() => space.LeaveRequested.IsCancellationRequested, "the request");
        node.CancelDrain();
        await Eventually.Holds(() => !space.LeaveRequested.IsCancellationRequested, "its end");

        Assert.True(held.IsValid);
    }

    [Fact]
    public async Task A_restarted_node_has_lost_its_locks_and_joins_again()
    {
        await using InMemoryCluster cluster = new();
        await cluster.AddNode("n2").JoinAsync(s_settings);
        InMemoryNode node = cluster.AddNode("n1");
        HeldLock held = await (await node.JoinAsync(s_settings)).LockAsync("r", LockMode.EX);

        node.Restart();

        LockSpace space = await node.JoinAsync(s_settings);
        HeldLock next = await Eventually.Ends(space.LockAsync("r", LockMode.EX).AsTask(), "the lock");
        Assert.True(held.Lost.IsCancellationRequested && !held.IsValid && next.IsValid && next.Token > held.Token);
    }

    [Fact]
    public async Task A_timeout_passes_in_the_time_of_the_test()
    {
        FakeTimeProvider time = new();
        await using InMemoryCluster cluster = new(time);
        LockSpace one = await cluster.AddNode("n1").JoinAsync(s_settings);
        LockSpace two = await cluster.AddNode("n2").JoinAsync(s_settings);
        HeldLock held = await one.LockAsync("r", LockMode.EX);
        Task<HeldLock> brief = two.LockAsync("r", LockMode.EX, new() { Timeout = TimeSpan.FromHours(1) }).AsTask();
        Task<HeldLock> patient = two.LockAsync("r", LockMode.EX, new() { Timeout = TimeSpan.FromHours(2) }).AsTask();

        time.Advance(TimeSpan.FromHours(1));

        await Assert.ThrowsAsync<LockTimeoutException>(() => Eventually.Ends(brief, "the timeout"));
        await held.UnlockAsync();
        await Eventually.Ends(patient, "the grant");
    }
}
