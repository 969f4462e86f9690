using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>The lock spaces of one lockd share its loop and its links. A long step of one must not stall the others.</summary>
public sealed class BusySpaceTests : IAsyncDisposable
{
    private readonly SeveralLockds _lockds = new();
    private readonly TaskCompletionSource _stepBegan = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stepMayEnd = new();

    public ValueTask DisposeAsync()
    {
        _stepMayEnd.TrySetResult();
        return _lockds.DisposeAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Requests_that_wait_for_a_busy_space_keep_their_order_and_stall_no_other(int askingNode)
    {
        Lockd first = await StartTwoAsync();
        HeldLock held = await (await _lockds.ConnectAsync(0, "busy")).LockAsync("r", LockMode.NL);
        LockdClient asker = await _lockds.ConnectAsync(askingNode, "busy");
        await asker.LockAsync("r", LockMode.NL);
        await HoldGateAsync(first);

        Task<HeldLock>[] waiting = [.. Enumerable.Range(0, 200).Select(_ => asker.LockAsync("r", LockMode.EX).AsTask())];
        await UseOtherSpaceAsync();

        Assert.DoesNotContain(waiting, request => request.IsCompleted);
        _stepMayEnd.SetResult();
        foreach (Task<HeldLock> next in waiting)
        {
            await held.UnlockAsync();
            held = await Eventually.Ends(next, "the next grant in order");
        }
    }

    [Fact]
    public async Task A_busy_space_without_sessions_keeps_no_client_from_connecting_to_another()
    {
        Lockd first = await StartTwoAsync();
        await using (LockdClient leaving = await _lockds.ConnectAsync(0, "busy"))
        {
            await leaving.LockAsync("r", LockMode.NL);
        }

        await HoldGateAsync(first);

        // Each second lockd looks for unused lock spaces.
        for (long until = Environment.TickCount64 + 1500; Environment.TickCount64 < until;)
        {
            await UseOtherSpaceAsync();
        }
    }

    [Fact]
    public async Task A_long_step_that_a_message_of_a_recovery_begins_stalls_no_other_space()
    {
        LockSpaceHost? busy = null;
        Lockd first = await StartTwoAsync(options => options.Name != "busy" ? options : options with
        {
            // Each step reads the clock.
            Clock = () =>
            {
                if (busy is { Gate.IsHeldByCurrentThread: true, Core.State: Mastering.LockSpaceState.Recovering }
                    && Environment.StackTrace.Contains(nameof(MessageReceiver), StringComparison.Ordinal))
                {
                    LongStep();
                }

                return options.Clock();
            },
        });
        await (await _lockds.ConnectAsync(0, "busy")).LockAsync("r", LockMode.NL);
        busy = first.Hosts.Single(host => host.Name == "busy");

        LockdClient joiner = await _lockds.ConnectAsync(1, "busy");
        await Eventually.Ends(_stepBegan.Task, "a message of the recovery");
        await UseOtherSpaceAsync();

        _stepMayEnd.SetResult();
        await Eventually.Ends(joiner.LockAsync("r", LockMode.EX).AsTask(), "a lock after the recovery");
    }

    private async Task<Lockd> StartTwoAsync(Func<LockSpaceHostOptions, LockSpaceHostOptions>? adjust = null)
    {
        Lockd first = await _lockds.StartAsync(settings => settings with { Spaces = ["other"], AdjustMember = adjust });
        await _lockds.StartAsync(settings => settings with { Spaces = ["other"] });
        await UseOtherSpaceAsync();
        return first;
    }

    private void LongStep()
    {
        _stepBegan.TrySetResult();
        _stepMayEnd.Task.Wait();
    }

    private Task HoldGateAsync(Lockd lockd)
    {
        Lock gate = lockd.Hosts.Single(host => host.Name == "busy").Gate;
        new Thread(() =>
        {
            lock (gate)
            {
                LongStep();
            }
        }).Start();
        return _stepBegan.Task;
    }

    // New sessions on both nodes, and new names, of which each node's directory has some.
    private async Task UseOtherSpaceAsync()
    {
        for (int node = 0; node < 2; node++)
        {
            await using LockdClient client = await _lockds.ConnectAsync(node, "other");
            for (int count = 0; count < 30; count++)
            {
                await Eventually.Ends(client.LockAsync($"{Guid.NewGuid()}", LockMode.EX).AsTask(), "a lock in the other space");
            }
        }
    }
}
