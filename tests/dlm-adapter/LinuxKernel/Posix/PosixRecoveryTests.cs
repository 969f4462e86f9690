using Cluster.Membership;
using static Cluster.Locks.LinuxKernel.Posix.PlockResult;
using static Cluster.Locks.LinuxKernel.Posix.Tests.Fcntl;

namespace Cluster.Locks.LinuxKernel.Posix.Tests;

public sealed class PosixRecoveryTests
{
    private static readonly TimeSpan s_long = TimeSpan.FromSeconds(20);

    private readonly PosixCluster _cluster = PosixCluster.Of(3);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_dead_nodes_lock_passes_on_at_its_fence(int master)
    {
        _cluster.Call(master, Write(9, 9, 9));
        _cluster.Call(0, Write(10, 0, 0));
        _cluster.Call(2, Write(30, 1, 1));
        PlockCall waiter = _cluster.Call(1, Wait(20, 0, 0));

        _cluster.DeclareDown(_cluster[0]);
        _cluster.Pass(s_long);
        PlockResult? beforeFence = waiter.Result;
        _cluster.Fence(_cluster[0]);
        _cluster.Settle();

        Assert.Equal((null, Success), (beforeFence, waiter.Result));
        Assert.Equal(Again, _cluster.Call(0, Write(20, 1, 1)).Result);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_lock_that_was_closed_during_a_recovery_is_not_in_the_way_of_the_next_process(int master)
    {
        _cluster.Call(master, Write(9, 9, 9));
        _cluster.Call(0, Write(10, 0, 0));
        _cluster.Join();
        while (_cluster.TryChange(_cluster[0]))
        {
        }

        PlockCall[] calls = [.. new[] { Close(10), Get(11, 0, 0), Write(11, 0, 0) }.Select(_cluster[0].Kernel.Call)];
        while (_cluster.TryRead(_cluster[0]))
        {
        }

        _cluster.Settle();

        Assert.Equal([Success, Success], calls[1..].Select(call => call.Result));
    }

    [Fact]
    public void Locks_and_waits_outlast_all_controllers()
    {
        _cluster.Call(0, Write(10, 0, 9));
        PlockCall waiter = _cluster.Call(1, Wait(20, 5, 5));

        _cluster.Nodes.ForEach(_cluster.Crash);
        _cluster.Restart(_cluster[1]);
        _cluster.Restart(_cluster[2]);
        _cluster.Pass(s_long);
        _cluster.Restart(_cluster[0]);
        _cluster.Pass(s_long);
        PlockResult? beforeUnlock = waiter.Result;
        _cluster.Call(0, Unlock(10, 5, 5));

        Assert.Equal((null, Success), (beforeUnlock, waiter.Result));
        Assert.Equal(Again, _cluster.Call(2, Write(30, 6, 6)).Result);
    }

    [Fact]
    public void Killed_at_any_system_call_the_controller_answers_each_record_once_and_rightly()
    {
        for (int killAt = 1; ; killAt++)
        {
            PosixCluster cluster = PosixCluster.Of(2);
            cluster.Call(0, Write(10, 0, 0));
            cluster.Call(1, Write(23, 10, 19));
            int calls = 0;
            cluster[1].Kernel.AtSystemCall = () =>
            {
                if (++calls == killAt)
                {
                    PosixCluster.KillController();
                }
            };
            PlockRecord[] requests = [Write(20, 1, 1), Write(21, 0, 0), Wait(24, 2, 2), Get(22, 0, 0), Unlock(23, 12, 13)];
            PlockCall[] made = [.. requests.Select(cluster[1].Kernel.Call)];
            while (cluster.TryRead(cluster[1]))
            {
            }

            cluster.Settle();
            if (cluster.Crashes == 0)
            {
                Assert.True(killAt > 2 * requests.Length);
                return;
            }

            cluster.Restart(cluster[1]);
            cluster.Settle();

            Assert.Equal([Success, Again, Success, Conflict, Success], made.Select(call => call.Result));
            Assert.Equal(
                [Again, Again, Again, Success, Again],
                new ulong[] { 1, 2, 11, 12, 14 }.Select(position => cluster.Call(0, Write(10, position, position)).Result));
        }
    }

    [Fact]
    public void A_restarted_controller_does_not_enter_a_generation_twice()
    {
        PosixNode node = _cluster[0];
        Generation begun = node.Driver!.Core.LedgerOf(Space)!.Generation;
        _cluster.Crash(node);
        _cluster.Restart(node);

        _cluster.Step(node, core => core.Start(Space, begun, node.Member.Id, [node.Member]));

        Assert.Null(node.Driver!.Core.RangesOf(Space));
    }

    [Fact]
    public void Nothing_is_granted_without_a_lease_or_after_the_end_of_the_membership()
    {
        _cluster[0].HasLease = false;
        _cluster.Step(_cluster[1], core => core.End(Space));
        _cluster.Pass(TimeSpan.FromSeconds(1));

        PlockCall[] calls = [_cluster.Call(0, Write(10, 0, 0)), _cluster.Call(1, Write(20, 1, 1))];
        _cluster.Pass(s_long);
        PlockResult?[] before = [.. calls.Select(call => call.Result)];
        _cluster[0].HasLease = true;
        _cluster.Join();
        _cluster.Settle();

        Assert.Equal([null, null], before);
        Assert.Equal([Success, Success], calls.Select(call => call.Result));
    }

    [Fact]
    public void More_calls_than_one_write_can_answer_stay_in_the_kernel_until_their_turn()
    {
        _cluster.Call(0, Write(1, 0, 0));
        _cluster.Crash(_cluster[0]);
        PlockCall[] calls =
            [.. Enumerable.Range(2, IPlockDevice.MaxWrite + 2).Select(id => _cluster[1].Kernel.Call(Get(id, 0, 0)))];

        _cluster.Settle();
        bool wereAllRead = !_cluster[1].Kernel.Wait(0);
        _cluster.Restart(_cluster[0]);
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.False(wereAllRead);
        Assert.All(calls, call => Assert.Equal(Conflict, call.Result));
    }

    [Fact]
    public void A_lock_space_that_waits_holds_up_no_other()
    {
        const uint Other = 5;
        PosixNode node = _cluster[1];
        _cluster.Call(0, Write(10, 0, 0));
        _cluster.Step(node, core => core.Open(Other));
        _cluster.Step(node, core => core.Start(Other, new Generation(1), node.Member.Id, [node.Member]));
        _cluster.DeclareDown(_cluster[0]);

        PlockCall stalled = _cluster.Call(1, Write(20, 0, 0)), other = _cluster.Call(1, Write(21, 0, 0) with { Space = Other });

        Assert.Equal((null, Success), (stalled.Result, other.Result));
    }
}
