using System.Net;
using Cluster.Client;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Both managers on a node that may have been declared down without learning of it.</summary>
public sealed class OverdueLeaseTests : IAsyncDisposable
{
    private readonly SeveralLockds _lockds = new();

    public ValueTask DisposeAsync() => _lockds.DisposeAsync();

    [Fact]
    public async Task Only_holders_in_spaces_that_accept_an_expired_lease_lose_their_locks()
    {
        Lockd lockd = await _lockds.StartAsync(settings => settings with { RequiredEvidence = Evidence.LeaseExpired });
        await using LockSpace strict = await JoinAsync("strict", Evidence.ObservedOff);
        await using LockSpace idle = await JoinAsync("idle", Evidence.LeaseExpired);
        await using LockSpace lenient = await JoinAsync("lenient", Evidence.LeaseExpired);
        (LockdClient holder, LockdClient waiter) = (await _lockds.ConnectAsync(0, "s"), await _lockds.ConnectAsync(0, "s"));
        HeldLock kept = await strict.LockAsync("r", LockMode.EX);
        HeldLock[] lost = [await holder.LockAsync("r", LockMode.EX), await lenient.LockAsync("r", LockMode.EX)];
        Task<HeldLock> next = waiter.LockAsync("r", LockMode.EX).AsTask();

        _lockds.Nodes[0].Lease.IsOverdue = true;
        await Eventually.Holds(() => lost.All(held => held.Lost.IsCancellationRequested), "both holders to be notified");
        _lockds.Nodes[0].Lease.IsOverdue = false;

        Assert.False(next.IsCompleted);
        await lost[0].DisposeAsync();
        Assert.True((await Eventually.Ends(next, "the waiter's lock")).Token > lost[0].Token);
        Assert.Equal((true, false, false), (kept.IsValid, idle.Lost.IsCancellationRequested, lockd.Ended.IsCompleted));
    }

    [Theory]
    [InlineData(LateHolder.Kill, "add evict release")]
    [InlineData(LateHolder.Fence, "add release")]
    public async Task A_holder_that_goes_on_may_be_killed_but_gets_no_node_fenced(LateHolder action, string calls)
    {
        HolderDaemon? daemon = null;
        HolderPolicy policy = new(action, TimeSpan.FromSeconds(1));
        await _lockds.StartAsync(
            settings => settings with { RequiredEvidence = Evidence.LeaseExpired, Holders = policy },
            client => daemon = new HolderDaemon(client));
        LockdClient holder = await _lockds.ConnectAsync(0, "s");
        HeldLock held = await holder.LockAsync("r", LockMode.EX);

        _lockds.Nodes[0].Lease.IsOverdue = true;
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the holder to be notified");
        await holder.DisposeAsync();

        await Eventually.Holds(() => daemon!.Holders == 0, "the holder's release");
        Assert.Equal(calls, daemon!.Calls);
    }

    private Task<LockSpace> JoinAsync(string name, Evidence evidence) => LockManager.JoinAsync(
        _lockds.Cluster.Connect(_lockds.Nodes[0]),
        new() { Name = name, RequiredEvidence = evidence, ListenAddress = new IPEndPoint(IPAddress.Loopback, 0) });
}
