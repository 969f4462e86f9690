using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.DistributedLock;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Tests;
using Medallion.Threading;

namespace Cluster.Locks.Clients.Tests;

/// <summary>How <see cref="ClusterLocks"/> keeps, shares and replaces its session.</summary>
public sealed class SessionSupplyTests
{
    [Fact]
    public async Task A_cancelled_drain_leaves_no_trace_and_the_next_one_admits_nested_locks()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        await using Situation.Handle held = await situation.TakeAsync("a");
        await situation.DrainAsync();

        situation.Node.Drain(false);

        await Eventually.Holds(() => !situation.Space.LeaveRequested.IsCancellationRequested, "a new token");
        await (await situation.TakeAsync("b")).DisposeAsync();
        await situation.DrainAsync();
        await using Situation.Handle nested = await situation.TakeAsync("c");
    }

    [Fact]
    public async Task A_session_whose_disposal_is_decided_takes_no_further_user()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        await using LockdClient session = await situation.Server.ConnectAsync();
        HeldLock held = await session.LockAsync("a", LockMode.EX);
        await session.UnpinAsync();
        Assert.True(session.TryPin());
        await session.UnpinAsync();

        await held.UnlockAsync();

        Assert.False(session.TryPin());
    }

    [Fact]
    public async Task An_owner_stays_one_through_a_cancelled_drain()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        LockRequestOptions owned = new() { Owner = "t", DeadlockInterval = TimeSpan.FromMilliseconds(50) };
        await using HeldLock mine = await situation.Space.LockAsync("a", LockMode.EX, owned);
        await situation.Rival.LockAsync("b", LockMode.EX, owned);
        await situation.DrainAsync();
        situation.Node.Drain(false);
        await Eventually.Holds(() => !situation.Space.LeaveRequested.IsCancellationRequested, "a new token");

        Task ended = await Eventually.Ends(
            Task.WhenAny(
                situation.Space.LockAsync("b", LockMode.EX, owned).AsTask(),
                situation.Rival.LockAsync("a", LockMode.EX, owned).AsTask()),
            "a victim");

        await Assert.ThrowsAsync<LockDeadlockException>(() => ended);
    }

    [Fact]
    public async Task A_session_keeps_nothing_of_the_request_that_has_opened_it()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        AsyncLocal<string> tenant = new() { Value = "first" };
        TaskCompletionSource<string?> seen = new();
        await using HeldLock held =
            await situation.Space.LockAsync("a", LockMode.EX, new() { OnBlocking = (_, _) => seen.TrySetResult(tenant.Value) });

        _ = situation.Rival.LockAsync("a", LockMode.EX).AsTask();

        Assert.Null(await Eventually.Ends(seen.Task, "the notice"));
    }

    [Fact]
    public void POSIX_locks_refuse_a_lock_space_that_would_hide_their_loss()
    {
        using ClusterLocks locks = new(new() { Space = "s", SocketPath = "unused.sock" });

        Assert.Throws<NotSupportedException>(() => new PosixLocks(locks));
    }

    [Fact]
    public async Task A_program_that_makes_no_request_learns_that_lockd_is_back_from_a_drain()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        await (await situation.TakeAsync("a")).DisposeAsync();
        await situation.DrainAsync();
        await Eventually.Ends(situation.Server.Lockd.Drained, "the drain");
        await situation.Server.Lockd.DisposeAsync();

        situation.Node.Drain(false);
        await situation.Server.StartAsync();

        await Eventually.Holds(() => !situation.Space.LeaveRequested.IsCancellationRequested, "a new token");
    }

    [Fact]
    public async Task A_wait_for_a_permit_does_not_delay_a_drain()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        await new CountingSemaphore(situation.Rival, "s", 1).AcquireAsync();
        Task<HeldLock> waiter = new CountingSemaphore(situation.Space, "s", 1).AcquireAsync().AsTask();
        await Eventually.Holds(IsQueuedAsync, "the waiter's turn");

        await situation.DrainAsync();

        await Eventually.Ends(situation.Server.Lockd.Drained, "the drain");
        await Assert.ThrowsAsync<LockdConnectException>(() => waiter);

        async Task<bool> IsQueuedAsync()
        {
            string queue = ResourceNames.For("s", "queue");
            await using HeldLock? probe = await situation.Rival.TryLockAsync(queue, LockMode.PR, TimeSpan.Zero);
            return probe is null;
        }
    }

    [Fact]
    public async Task A_request_outlasts_the_replay_window_but_not_the_connect_timeout()
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(1, settings => settings with { ReplayWindow = TimeSpan.FromMilliseconds(300) });
        ClusterLocksOptions options = new() { Space = "s", SocketPath = cluster[0].Relay.Path };
        options.ConnectTimeout = Eventually.Deadline;
        await using ClusterLocks patient = new(options);
        options.ConnectTimeout = TimeSpan.FromMilliseconds(500);
        await using ClusterLocks hasty = new(options);
        HeldLock held = await patient.LockAsync("a");
        await cluster[0].StopAsync(isKilled: true);

        Task<HeldLock> request = patient.LockAsync("b").AsTask();
        await Assert.ThrowsAsync<LockdConnectException>(() => hasty.LockAsync("c").AsTask());
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss");
        await held.DisposeAsync();
        await cluster[0].StartAsync();

        await using HeldLock granted = await Eventually.Ends(request, "the grant");
        Assert.True(granted.IsValid);
    }

    [Fact]
    public async Task Objects_share_a_session_which_the_disposal_of_one_does_not_end()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using ClusterSynchronizationProvider first = new("s", node.Socket), second = new("s", node.Socket);
        ClusterLocks third = new(new() { Space = "s", SocketPath = node.Socket });
        await using IDistributedSynchronizationHandle a = await first.AcquireLockAsync("a");
        await (await third.LockAsync("c")).DisposeAsync();

        third.Dispose();
        third.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => third.LockAsync("c").AsTask());
        await using IDistributedSynchronizationHandle b = await second.AcquireLockAsync("b");
        Assert.Equal(1, EndSessions(node));
    }

    private static int EndSessions(TrackedNode node) => node.Ask(
        new LockQuestion { Topic = LockTopic.EndSessions, Process = Environment.ProcessId },
        InspectionJson.Default.EndedSessionsReport).Ended;
}
