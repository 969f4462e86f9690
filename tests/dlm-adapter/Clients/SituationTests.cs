using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.Clients.Tests;

/// <summary>The manual's table of situations. Each nested class runs it against one client.</summary>
public abstract class SituationTests(string client)
{
    private static readonly TimeSpan s_brief = TimeSpan.FromMilliseconds(20);

    private string Client => client;

    [Fact]
    public async Task Another_holder_is_a_result_and_a_cancelled_request_leaves_nothing()
    {
        await using Situation situation = await Situation.StartAsync(client);
        HeldLock rival = await situation.RivalTakesAsync("a");
        Assert.Null(await situation.TryAsync("a", TimeSpan.Zero));
        Assert.Null(await situation.TryAsync("a", s_brief));
        await rival.UnlockAsync();
        using CancellationTokenSource giveUp = new();
        rival = await situation.Rival.LockAsync("b", LockMode.EX, new() { OnBlocking = (_, _) => giveUp.Cancel() });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => situation.TryAsync("b", Eventually.Deadline, giveUp.Token));

        await rival.UnlockAsync();
        await situation.RivalTakesAsync("a");
        await situation.RivalTakesAsync("b");
    }

    [Fact]
    public async Task An_outage_is_a_failure_and_leaves_nothing()
    {
        await using Situation situation = await Situation.StartAsync(client);
        await situation.Rival.LockAsync("a", LockMode.NL); // Its node is now the master.
        await situation.FailRivalAsync();

        Assert.Equal(
            Pick(nameof(LockSpaceUnavailableException), "UnavailableError", "exit code 125", "DeadlineExceeded"),
            await situation.FailureOfAsync("a", TimeSpan.FromSeconds(1)));

        situation.Cluster.ProveStopped(situation.RivalNode);
        await using Situation.Handle held = await situation.TakeAsync("a");
        Assert.NotNull(held);
    }

    [Fact]
    public async Task One_name_is_one_lock()
    {
        await using Situation situation = await Situation.StartAsync(client);
        foreach (string name in (string[])["invoice#7", "é b", new('n', 64)])
        {
            await using (await situation.TakeAsync(name))
            {
                Assert.True(await situation.IsBusyAsync(name), name);
            }

            await using HeldLock rival = await situation.RivalTakesAsync(name);
            Assert.Null(await situation.TryAsync(name, TimeSpan.Zero));
        }
    }

    private string Pick(string dotNet, string python, string shell, string grpc) => client switch
    {
        Situation.Python => python,
        Situation.Shell => shell,
        Situation.Grpc => grpc,
        _ => dotNet,
    };

    /// <summary>The further situations of a client of lockd.</summary>
    public abstract class OfLockd(string client) : SituationTests(client)
    {
        [Fact]
        public async Task A_restart_keeps_locks_and_a_first_request_waits_for_it()
        {
            await using Situation situation = await Situation.StartAsync(Client);
            bool isKilled = Client is Situation.Plain or Situation.Provider; // Only they connect through the relay.
            await situation.Server.StopAsync(isKilled);
            Assert.Equal(
                Pick(nameof(LockdConnectException), "UnavailableError", "exit code 3", "Unavailable"),
                await situation.FailureOfAsync("a", TimeSpan.Zero));
            Task<Situation.Handle> first = situation.TakeAsync("a");
            await situation.Server.StartAsync();
            await using Situation.Handle held = await first;

            await situation.Server.RestartAsync(isKilled);

            await using Situation.Handle next = await situation.TakeAsync("b");
            Assert.True(!held.Lost.IsCancellationRequested || Client == Situation.Grpc); // Its call ends.
            Assert.True(await situation.IsBusyAsync("a"));
        }

        [Fact]
        public async Task A_lost_lock_is_reported_and_passes_on_with_its_release()
        {
            await using Situation situation = await Situation.StartAsync(Client);
            Situation.Handle held = await situation.TakeAsync("a");

            LockQuestion order = new() { Topic = LockTopic.EndSessions, Process = held.Process };
            situation.Cluster.Inspect(situation.Cluster.Joined[0], order.ToText());

            await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss");
            Assert.True(Client == Situation.Shell || await situation.IsBusyAsync("a")); // The shell stops its command.
            await held.DisposeAsync();
            await situation.RivalTakesAsync("a");
        }

        [Fact]
        public async Task A_drain_takes_no_lock_away_and_refuses_requests_while_it_waits_for_another_program()
        {
            await using Situation situation = await Situation.StartAsync(Client);
            LockdClient other = await situation.Server.ConnectAsync();
            HeldLock others = await other.LockAsync("other", LockMode.EX);
            Situation.Handle held = await situation.TakeAsync("a");

            situation.Node.Drain(true);

            await Eventually.Holds(() => other.LeaveRequested.IsCancellationRequested, "the news of the drain");
            Assert.True(await situation.IsBusyAsync("a") && !held.Lost.IsCancellationRequested);
            await held.DisposeAsync();
            string refusal = Pick(nameof(LockdConnectException), "RefusedError", "exit code 3", "FailedPrecondition");
            await Eventually.Holds(async () => await situation.FailureOfAsync("b", Eventually.Deadline) == refusal, refusal);
            await others.UnlockAsync();
            await Eventually.Ends(situation.Server.Lockd.Drained, "the drain");
        }
    }

    public sealed class InProcessManager() : SituationTests(Situation.InProcess);

    public sealed class Plain() : OfLockd(Situation.Plain);

    public sealed class Provider() : OfLockd(Situation.Provider);

    [Tier(Tier.Default)]
    public sealed class OverGrpc() : OfLockd(Situation.Grpc);

    [Tier(Tier.Default)]
    public sealed class Python() : OfLockd(Situation.Python);

    [Tier(Tier.Shipped)]
    public sealed class Shell() : OfLockd(Situation.Shell);
}
