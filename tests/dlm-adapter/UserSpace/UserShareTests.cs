using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class UserShareTests
{
    private readonly TaskCompletionSource<string> _reported = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ClientLimits _limits;
    private long _locks;
    private int _processes;

    public UserShareTests() => _limits = new ClientLimits(
        new LockdSettings { ClientSocket = "", Listen = new(0, 0) },
        () => _locks,
        new ShareRefusals(finding => _reported.TrySetResult(finding), new CancellationToken(canceled: true)),
        NullLogger.Instance);

    [Fact]
    public async Task Users_that_leak_connections_leave_room_for_the_next_and_are_named()
    {
        Assert.Equal(6144, Leak(4101));
        Assert.StartsWith("user 4101 ", await Eventually.Ends(_reported.Task, "the report"), StringComparison.Ordinal);
        Assert.Equal(1536, Leak(4102));
        Assert.Null(_limits.RefusalOfNewSession(Connect(4103).User!));
    }

    [Fact]
    public void Connections_that_never_greet_leave_room_too()
    {
        int admitted = Enumerable.Range(1, 9000).Count(id => _limits.TryConnect(new(id, 1), new(4101, []), out _, out _));
        Assert.Equal(7168, admitted);
        Assert.Null(_limits.RefusalOfNewSession(Connect(4102).User!));
    }

    [Fact]
    public void A_user_may_hold_over_a_million_locks_but_not_all_and_can_replay_beyond_its_share()
    {
        ClientProcess second = Connect(4101);
        Connect(4101).CountLocks(1_000_000);
        _locks = 1_000_000;
        Assert.Null(_limits.RefusalOfLock(second, isAdoption: false));

        second.CountLocks(572_864);
        _locks += 572_864;
        Assert.Contains("locks, which is 1572864", _limits.RefusalOfLock(second, isAdoption: false), StringComparison.Ordinal);
        Assert.Null(_limits.RefusalOfLock(second, isAdoption: false, isReplay: true));
        Assert.Null(_limits.RefusalOfLock(Connect(4102), isAdoption: false));
    }

    [Fact]
    public async Task Orphans_count_against_their_user_until_they_are_released()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(settings => settings with { MaxMemoryBytes = 2 << 20 });
        LockdClient leaves = await node.ConnectAsync();
        await Task.WhenAll(Enumerable.Range(0, 768)
            .Select(i => leaves.LockAsync($"r{i}", LockMode.EX, new() { Flags = LockFlags.Persistent }).AsTask()));
        await leaves.DisposeAsync();
        await Eventually.Holds(() => node.Logger.Count(4212) == 1, "the orphans");

        LockdClient client = await node.ConnectAsync();
        LockRefusedException refused =
            await Assert.ThrowsAsync<LockRefusedException>(() => client.LockAsync("more", LockMode.EX).AsTask());
        Assert.Contains("--user-share", refused.Message, StringComparison.Ordinal);
        await (await client.LockAsync("r0", LockMode.EX, new() { Flags = LockFlags.Orphan })).UnlockAsync();
        await Eventually.Ends(client.LockAsync("more", LockMode.EX).AsTask(), "a lock within the share");
    }

    private ClientProcess Connect(uint user)
    {
        Assert.True(_limits.TryConnect(new(++_processes, 0), new(user, []), out ClientProcess? client, out _));
        return client;
    }

    private int Leak(uint user)
    {
        for (int sessions = 0; ; sessions++)
        {
            ClientProcess client = Connect(user);
            if (_limits.RefusalOfNewSession(client.User!) is not null)
            {
                _limits.Disconnect(client);
                return sessions;
            }
        }
    }
}
