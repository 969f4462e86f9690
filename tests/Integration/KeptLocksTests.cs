using Cluster.Client;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Locks.UserSpace.Client;
using Cluster.Membership;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>L5 with real daemons under both lock managers.</summary>
public sealed class KeptLocksTests
{
    private static readonly LockSpaceSettings s_space = new() { Name = "kept" };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_killed_leader_and_a_pause_cost_no_lock_and_a_leave_meanwhile_stalls_no_other()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(options => options with { WithLockd = true });
        await RunningCluster.CtlAsync(cluster.Nodes[0], "settings", "set", "timing.tolerance=5m", "--who", "the test");
        await cluster.UntilAsync("all lockds have joined", cluster.Nodes, seen => seen.Groups is [{ Members.Count: 3 }]);
        NodeDefinition victim = cluster.Leader(await cluster.AllUpAsync()), other = cluster.Nodes.First(node => node != victim);
        await using MembershipClient here = await MembershipClient.ConnectAsync(victim.MembersSocket, Cancellation);
        await using MembershipClient there = await MembershipClient.ConnectAsync(other.MembersSocket, Cancellation);
        await using LockSpace holder = await LockManager.JoinAsync(here, s_space, Cancellation);
        await using LockSpace rival = await LockManager.JoinAsync(there, s_space, Cancellation);
        await using LockSpace leaver = await LockManager.JoinAsync(there, s_space, Cancellation);
        await using LockdClient client = await RunningCluster.ConnectLockdAsync(victim);
        await using LockdClient rivalClient = await RunningCluster.ConnectLockdAsync(other);
        ILockSpace[] rivals = [rival, rivalClient];
        HeldLock[] held = await LockAsync([holder, client], "held", LockMode.EX);
        await LockAsync(rivals, "apart", LockMode.NL);
        Task<HeldLock>[] waiting = [.. rivals.Select(space => space.LockAsync("held", LockMode.EX).AsTask())];
        await Eventually.Holds(() => there.Current.Groups.All(group => group.Phase == GroupPhase.Ready), "both lock spaces");
        MembershipSnapshot before = there.Current;

        Assert.True(victim.Power.KillProgram("clusterd"));
        await Eventually.Holds(() => !here.Current.IsConnected, "the end of the daemon");
        await AssertKeptAsync();
        Assert.Equal(before.Groups, there.Current.Groups);

        victim.Power.Hang();
        await Eventually.Holds(IsSuspect, "the suspicion");
        await leaver.DisposeAsync();
        await Eventually.Holds(() => rival.Status.State != LockSpaceState.Granting, "the leave");
        await LockAsync(rivals, "apart", LockMode.EX);
        victim.Power.Resume();
        await AssertKeptAsync();

        await Task.WhenAll(held.Select(each => each.DisposeAsync().AsTask()));
        await Eventually.Ends(Task.WhenAll(waiting), "the waiters' grants");
        Assert.Empty(await cluster.LedgerAsync(other));

        bool IsSuspect() => there.Current.Find(here.Current.Self) is { IsSuspect: true, State: NodeLifeState.Up };

        async Task AssertKeptAsync()
        {
            Consensus.MonotonicTime former = here.Lease.Deadline;
            await Eventually.Holds(
                () => here.Lease.Deadline > former && held.All(each => each.IsValid) && !IsSuspect(), "the node's return");
            await LockAsync([holder, client], "another", LockMode.PR);
            Assert.DoesNotContain(waiting, each => each.IsCompleted);
            Assert.Equal(before.Epoch, there.Current.Epoch);
        }
    }

    private static Task<HeldLock[]> LockAsync(ILockSpace[] spaces, string resource, LockMode mode) =>
        Eventually.Ends(Task.WhenAll(spaces.Select(space => space.LockAsync(resource, mode).AsTask())), $"locks on {resource}");
}
