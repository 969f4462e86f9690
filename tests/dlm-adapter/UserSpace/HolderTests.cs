using Cluster.Client;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>When lockd registers and releases the processes that hold its locks.</summary>
public sealed class HolderTests
{
    [Fact]
    public async Task A_process_is_registered_before_its_first_grant_and_released_at_its_last_goodbye()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        Assert.Equal(LateHolder.Wait, node.Daemon.Policy!.Action);
        LockdClient first = await node.ConnectAsync();
        LockdClient second = await node.ConnectAsync();
        await first.GetStatusAsync();
        Assert.Equal("", node.Daemon.Calls);

        TaskCompletionSource registered = new();
        node.Daemon.Registering = registered.Task;
        Task<HeldLock> asked = first.LockAsync("a", LockMode.EX).AsTask();
        await node.UntilCallsAsync("add");
        Assert.Equal(0, (await second.GetStatusAsync()).Counters.Requests);
        registered.SetResult();
        await Eventually.Ends(asked, "the grant");
        await second.LockAsync("b", LockMode.EX);
        for (int i = 0; i < 100; i++)
        {
            await (await first.LockAsync("c", LockMode.EX)).UnlockAsync();
        }

        await first.DisposeAsync();
        Assert.Equal("add", node.Daemon.Calls);
        await second.DisposeAsync();
        await node.UntilCallsAsync("add release");
    }

    [Fact]
    public async Task An_idle_process_is_released_even_if_that_fails_at_first_and_is_registered_again()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        node.Daemon.ReleasesToFail = 1;
        LockdClient client = await node.ConnectAsync();
        await (await client.LockAsync("r", LockMode.EX)).UnlockAsync();
        await node.UntilCallsAsync("add release release");
        await client.LockAsync("r", LockMode.EX);
        Assert.Equal(("add release release add", 1), (node.Daemon.Calls, node.Daemon.Holders));
    }

    [Fact]
    public async Task A_failed_registration_refuses_the_request_with_the_reason()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        node.Daemon.Registering = Task.FromException(new MembershipException("the disk is full"));
        LockdClient client = await node.ConnectAsync();
        LockRefusedException refused =
            await Assert.ThrowsAsync<LockRefusedException>(() => client.LockAsync("r", LockMode.EX).AsTask());
        Assert.Contains("the disk is full", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0, (await client.GetStatusAsync()).Counters.Requests);

        node.Daemon.Registering = Task.CompletedTask;
        await node.UntilCallsAsync("add release");
        await Eventually.Ends(client.LockAsync("r", LockMode.EX).AsTask(), "the lock");
    }

    [Fact]
    public async Task A_stopping_lockd_releases_a_process_that_says_goodbye()
    {
        await using TrackedNode node =
            await TrackedNode.StartAsync(settings => settings with { FarewellTimeout = TimeSpan.FromMinutes(1) });
        HeldLock held = await (await node.ConnectAsync()).LockAsync("r", LockMode.EX);
        Task<HeldLock> waiter = (await node.Others[0].ConnectAsync()).LockAsync("r", LockMode.EX).AsTask();
        Task leaving = node.Lockd.DisposeAsync().AsTask();
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss");
        await held.DisposeAsync();
        await Eventually.Ends(leaving, "lockd to stop");
        await Eventually.Ends(waiter, "the waiter");
        Assert.Equal("add release", node.Daemon.Calls);
    }

    [Fact]
    public async Task A_stopping_lockd_lingers_to_release_a_slow_process()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(
            settings => settings with { FarewellTimeout = TimeSpan.Zero, LingerTimeout = TimeSpan.FromMinutes(1) });
        await using RawClient slow = await RawClient.GreetedAsync(node.Socket);
        await slow.TakeAsync(1, "r", Mode.Ex);
        Task leaving = node.Lockd.DisposeAsync().AsTask();

        // Without lingering it ends at once.
        await Assert.ThrowsAsync<TimeoutException>(() => leaving.WaitAsync(TimeSpan.FromMilliseconds(500)));
        Assert.Equal((false, "add"), (leaving.IsCompleted, node.Daemon.Calls));

        slow.Send(new ClientMessage { Goodbye = new Goodbye() });

        await Eventually.Ends(leaving, "lockd to stop");
        Assert.Equal("add release", node.Daemon.Calls);
    }

    [Fact]
    public async Task A_stopping_lockd_releases_a_silent_process_that_only_waits()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await (await node.Others[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        await using RawClient silent = await RawClient.GreetedAsync(node.Socket);
        silent.Send(new ClientMessage { TakeLock = new TakeLock { Lock = 1, Resource = "r", Mode = Mode.Ex } });
        await Eventually.Holds(() => node.Lockd.GetStatus("s")!.Counters.Waiting == 1, "the request to wait");
        await node.Lockd.DisposeAsync();
        Assert.Equal("add release", node.Daemon.Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_lockd_that_ends_never_releases_a_silent_holder(bool isExpelled)
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using RawClient silent = await RawClient.GreetedAsync(node.Socket);
        await silent.TakeAsync(1, "r", Mode.Ex);
        if (isExpelled)
        {
            node.Others.Cluster.EndIncarnation(node.Node, "expelled");
            await Eventually.Ends(node.Lockd.Ended, "lockd's end");
        }

        await node.Lockd.DisposeAsync();
        Assert.Equal(("add", 1), (node.Daemon.Calls, node.Daemon.Holders));
    }

    [Tier(Tier.Shipped)]
    [Fact]
    public async Task An_expulsion_ends_only_the_sessions_of_its_lock_space_which_is_then_joined_again()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(settings => settings with { Spaces = ["s", "cut"] });
        HeldLock kept = await (await node.ConnectAsync()).LockAsync("r", LockMode.EX);
        var expelled = node.Others.Cluster.MembersOn(node.Node).Single(each => each.Group == "cut");
        await using (LockdClient client = await LockdClient.ConnectAsync(node.Socket, "cut"))
        {
            HeldLock lost = await client.LockAsync("r", LockMode.EX);
            expelled.Inner.End("expelled: it is cut off");
            await Eventually.Holds(() => !lost.IsValid, "the loss");
        }

        await Eventually.Holds(() => node.Others.Cluster.MembersOf("cut") is [var next] && next.Id != expelled.Id, "a new join");
        Assert.True(kept.IsValid);
        Assert.False(node.Lockd.Ended.IsCompleted);
    }

    [Tier(Tier.Shipped)]
    [Fact]
    public async Task No_lock_space_may_be_set_aside_while_a_client_that_does_not_replay_is_connected()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(settings => settings with { Spaces = ["s", "other"] });
        await (await node.ConnectAsync()).LockAsync("r", LockMode.EX);
        await Eventually.Holds(() => node.Lockd.Hosts.Count(host => host.MayBeSetAside) == 2, "the consent");

        await using (await RawClient.GreetedAsync(node.Socket))
        {
            await Eventually.Holds(() => !node.Lockd.Hosts.Any(host => host.MayBeSetAside), "its withdrawal");
        }

        await Eventually.Holds(() => node.Lockd.Hosts.Count(host => host.MayBeSetAside) == 2, "its return");
    }

    [Fact]
    public async Task A_client_that_suspends_set_aside_from_another_lock_space_is_logged()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(
            settings => settings with { Spaces = ["s", "other"], Overrides = [new("other") { SetsAside = true }] });
        await Eventually.Holds(() => node.Lockd.Hosts.Count(host => host.MayBeSetAside) == 2, "the consent");

        await using (await RawClient.GreetedAsync(node.Socket))
        {
            await Eventually.Holds(() => !node.Lockd.Hosts.Any(host => host.MayBeSetAside), "its withdrawal");
        }

        Assert.Equal(1, node.Logger.Count(4223));
    }

    [Fact]
    public async Task A_process_that_outlives_its_lockd_is_released_through_the_next_when_all_its_clients_have_let_go()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        LockdClient first = await node.ConnectAsync();
        await first.LockAsync("a", LockMode.EX);
        HeldLock held = await (await node.ConnectAsync()).LockAsync("b", LockMode.EX);
        Task<HeldLock> waiter = (await node.Others[0].ConnectAsync()).LockAsync("b", LockMode.EX).AsTask();
        await node.Lockd.DisposeAsync();

        // The next lockd can't join before the release.
        TaskCompletionSource mayJoin = new();
        node.Daemon.Joining = mayJoin.Task;
        Task starting = node.StartLockdAsync();
        await first.DisposeAsync();
        await using RawClient early = new(node.Socket);
        early.Send(new ClientMessage { ReleaseHolder = new ReleaseHolder { Member = node.Others.Cluster.Joined[1].Value } });
        Assert.False((await early.ReceiveAsync()).HolderReleased.IsDone);
        await Task.Delay(300); // Time for the first client's reports, which must not release the process.
        Assert.Equal(("add", false), (node.Daemon.Calls, waiter.IsCompleted));

        await held.DisposeAsync();
        Assert.True((await Eventually.Ends(waiter, "the waiter")).Token > held.Token);
        Assert.False(starting.IsCompleted);
        mayJoin.SetResult();
        await Eventually.Ends(starting, "the next lockd");
    }

    [Fact]
    public async Task A_broken_session_is_evicted_and_keeps_its_locks_until_its_process_releases_it()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        RawClient broken = await RawClient.GreetedAsync(node.Socket);
        await broken.TakeAsync(1, "r", Mode.Ex);
        LockdClient intact = await node.ConnectAsync();
        HeldLock kept = await intact.LockAsync("kept", LockMode.EX);
        await broken.DisposeAsync();
        await node.UntilCallsAsync("add evict");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => intact.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue).AsTask());

        await using RawClient report = new(node.Socket);
        ReleaseHolder release = new() { Member = broken.Welcome.Member, Sessions = { broken.Welcome.Session }, IsLast = true };
        report.Send(new ClientMessage { ReleaseHolder = release });
        Assert.True((await report.ReceiveAsync()).HolderReleased.IsDone);
        await Eventually.Ends(intact.LockAsync("r", LockMode.EX).AsTask(), "the released lock");

        // A running lockd goes by its own count, whatever the client claims; registering again ends the eviction.
        Assert.Equal(("add evict add", true), (node.Daemon.Calls, kept.IsValid));
    }

    [Fact]
    public async Task A_child_that_inherited_the_connection_loses_the_locks_when_the_client_has_ended()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using HolderProcess parent = await HolderProcess.StartAsync(node.Socket, LockHolder.Inherited);
        Task<HeldLock> waiter = (await node.Others[0].ConnectAsync()).LockAsync(LockHolder.Inherited, LockMode.EX).AsTask();
        parent.Kill();
        await Eventually.Ends(waiter, "the waiter", node.Logger.ToString);
        Assert.Contains($"process {parent.Id}, which opened this session", await parent.RestAsync(), StringComparison.Ordinal);
        await node.UntilCallsAsync("add release");
    }
}
