using static Cluster.Locks.LinuxKernel.Posix.PlockResult;
using static Cluster.Locks.LinuxKernel.Posix.Tests.Fcntl;

namespace Cluster.Locks.LinuxKernel.Posix.Tests;

public sealed class PosixRuleTests
{
    private readonly PosixCluster _cluster = PosixCluster.Of(3);

    [Fact]
    public void F_GETLK_names_the_holder_with_its_neighbours_merged_and_its_holes_left_out()
    {
        _cluster.Call(1, Write(10, 0, 9));
        _cluster.Call(1, Write(10, 20, PlockRecord.EndOfFile));
        _cluster.Call(1, Write(10, 10, 19));
        _cluster.Call(1, Unlock(10, 5, 6));
        _cluster.Call(1, Read(10, 3, 4));
        _cluster.Call(2, Read(11, 5, 5));

        Assert.Equal((Conflict, true, 7UL, PlockRecord.EndOfFile, 10, 2U), Holder(15));
        Assert.Equal((Conflict, true, 0UL, 2UL, 10, 2U), Holder(1));
        Assert.Equal((Conflict, false, 3UL, 4UL, 10, 2U), Holder(4));
        Assert.Equal(Success, _cluster.Call(0, Get(20, 6, 6)).Result);
        Assert.Equal(Success, _cluster.Call(1, Get(10, 7, 99)).Result);
    }

    [Fact]
    public void The_same_owner_number_on_another_node_is_another_owner()
    {
        _cluster.Call(0, Write(10, 0, 9));

        Assert.Equal(Again, _cluster.Call(1, Write(10, 9, 9)).Result);
        Assert.Equal(Again, _cluster.Call(0, Read(11, 9, 9)).Result);
        Assert.Equal(Success, _cluster.Call(1, Write(10, 0, 9) with { Inode = 8 }).Result);
    }

    [Fact]
    public void A_cancel_removes_a_waiter_and_comes_too_late_after_the_grant()
    {
        _cluster.Call(0, Write(10, 0, 0));
        PlockCall canceled = _cluster.Call(1, Wait(20, 0, 0)), granted = _cluster.Call(2, Wait(30, 0, 0));

        PlockCall inTime = _cluster[1].Kernel.Interrupt(canceled);
        _cluster.Settle();
        _cluster.Call(0, Close(10));
        PlockCall late = _cluster[2].Kernel.Interrupt(granted);
        _cluster.Settle();

        Assert.Equal([Success, Interrupted, NotFound, Success], new[] { inTime, canceled, late, granted }.Select(ResultOf));
        Assert.Equal(30, Holder(0).Process);
    }

    [Fact]
    public void A_signal_ends_a_wait_whose_master_is_down()
    {
        _cluster.Call(0, Write(10, 0, 0));
        PlockCall waiter = _cluster.Call(1, Wait(20, 0, 0));
        _cluster.DeclareDown(_cluster[0]);

        _cluster[1].Kernel.Interrupt(waiter);
        _cluster.Settle();

        Assert.Equal(Interrupted, waiter.Result);
    }

    [Fact]
    public void A_thread_that_waits_while_another_closes_the_file_does_not_hang()
    {
        _cluster.Call(0, Write(10, 0, 0));
        _cluster.Call(1, Write(20, 5, 5));
        PlockCall waiter = _cluster.Call(1, Wait(20, 0, 0));

        _cluster.Call(1, Close(20));
        _cluster.Call(0, Close(10));

        Assert.Equal(Interrupted, waiter.Result);
        Assert.Equal(Success, _cluster.Call(2, Write(30, 0, 9)).Result);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Threads_with_equal_requests_all_get_an_answer(bool isOneInterrupted)
    {
        _cluster.Call(0, Write(10, 0, 0));
        PlockCall[] threads = [_cluster.Call(1, Wait(20, 0, 0)), _cluster.Call(1, Wait(20, 0, 0))];
        if (isOneInterrupted)
        {
            _cluster[1].Kernel.Interrupt(threads[0]);
            _cluster.Settle();
        }

        _cluster.Call(0, Unlock(10, 0, 0));

        Assert.All(threads, thread => Assert.Equal(isOneInterrupted ? Interrupted : Success, thread.Result));
        Assert.Equal(isOneInterrupted ? Success : Again, _cluster.Call(2, Write(30, 0, 0)).Result);
    }

    [Fact]
    public void A_request_that_equals_one_whose_cancel_is_unanswered_does_not_hang()
    {
        _cluster.Call(0, Write(10, 0, 0));
        PlockCall canceled = _cluster.Call(1, Wait(20, 0, 0));
        _cluster.DeclareDown(_cluster[0]);
        _cluster.Call(1, Get(21, 0, 0));
        _cluster[1].Kernel.Interrupt(canceled);
        PlockCall equal = _cluster.Call(1, Wait(20, 0, 0));

        _cluster.Fence(_cluster[0]);
        _cluster.Settle();

        Assert.Equal([Interrupted, Interrupted], new[] { canceled, equal }.Select(ResultOf));
        Assert.Equal(Success, _cluster.Call(1, Write(30, 0, 0)).Result);
    }

    [Fact]
    public void A_cancel_that_comes_after_its_grant_does_not_take_an_equal_request_away()
    {
        _cluster.Call(0, Write(10, 9, 9));
        PlockCall granted = _cluster.Call(1, Wait(20, 0, 0)), equal = _cluster[1].Kernel.Call(Wait(20, 0, 0));
        PlockCall cancel = _cluster[1].Kernel.Interrupt(granted);

        _cluster.TryRead(_cluster[1]);
        _cluster.TryRead(_cluster[1]);
        _cluster.Settle();

        Assert.Equal([NotFound, Interrupted], new[] { cancel, equal }.Select(ResultOf));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void F_SETLK_does_not_pass_a_downgrade_that_its_own_kernel_has_not_heard_of(bool restarts)
    {
        PosixNode node = _cluster[1];
        _cluster.Call(0, Write(10, 99, 99));
        _cluster.Call(1, Write(20, 0, 4));
        PlockCall downgrade = node.Kernel.Call(Read(20, 0, 9));
        _cluster.TryRead(node);
        _cluster.TryDeliver(_cluster[0]);
        _cluster.TryDeliver(node);
        if (restarts)
        {
            // These force a snapshot.
            for (int closed = 0; closed < 20; closed++)
            {
                node.Kernel.Call(Close(99));
                _cluster.TryRead(node);
            }

            _cluster.Crash(node);
            _cluster.Restart(node);
        }

        PlockCall inside = node.Kernel.Call(Read(21, 4, 4)), outside = node.Kernel.Call(Read(22, 5, 5));
        _cluster.TryRead(node);
        _cluster.TryRead(node);
        _cluster.Settle();

        Assert.Equal([Success, Again, Success], new[] { downgrade, inside, outside }.Select(ResultOf));
        Assert.Equal(Success, _cluster.Call(1, Read(21, 4, 4)).Result);
    }

    [Fact]
    public void One_of_two_processes_that_wait_for_each_other_gets_EDEADLK()
    {
        _cluster.Call(0, Write(10, 0, 0));
        _cluster.Call(1, Write(20, 0, 0) with { Inode = 8 });
        PlockCall[] waits = [_cluster.Call(0, Wait(10, 0, 0) with { Inode = 8 }), _cluster.Call(1, Wait(20, 0, 0))];

        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Equal([null, Deadlock], waits.Select(ResultOf).Order());
    }

    [Fact]
    public void Records_that_make_no_sense_are_refused()
    {
        Assert.Equal(NoLocks, _cluster.Call(0, Wait(10, 0, 0) with { Space = 1 }).Result);
        Assert.Equal(Success, _cluster.Call(0, Unlock(10, 0, 0) with { Space = 1 }).Result);
        Assert.Equal(Invalid, _cluster.Call(0, Write(10, 1, 0)).Result);
        Assert.Equal(Invalid, _cluster.Call(0, Write(10, 0, 0) with { Operation = (PlockOperation)9 }).Result);
        Assert.Equal(Invalid, _cluster.Call(0, Write(10, 0, 0) with { Major = 2 }).Result);
    }

    [Fact]
    public void Leaving_the_lock_space_ends_its_waits()
    {
        _cluster.Call(0, Write(10, 0, 0));
        PlockCall waiter = _cluster.Call(1, Wait(20, 0, 0));

        _cluster.Step(_cluster[1], core => core.Close(Space));

        Assert.Equal(NoLocks, waiter.Result);
    }

    [Fact]
    public void A_round_of_ping_pong_takes_two_round_trips_from_afar_and_none_at_the_master()
    {
        _cluster.Call(0, Wait(10, 0, 0));
        _cluster.Call(1, Wait(20, 1, 1));
        _cluster.Call(1, Wait(20, 2, 2));
        _cluster.Call(1, Unlock(20, 1, 1));
        int before = _cluster.MessagesSent;

        _cluster.Call(0, Wait(10, 1, 1));
        _cluster.Call(0, Unlock(10, 0, 0));
        int atMaster = _cluster.MessagesSent - before;
        _cluster.Call(1, Wait(20, 0, 0));
        _cluster.Call(1, Unlock(20, 2, 2));
        _cluster.Call(1, Wait(20, 1, 1));
        _cluster.Call(0, Wait(10, 0, 0));

        // Each request carries the release of the last unlock's NL lock. The last two wait, and notify no holder.
        Assert.Equal((0, 3 + 2 + 2), (atMaster, _cluster.MessagesSent - before));
    }

    private static PlockResult? ResultOf(PlockCall call) => call.Result;

    private (PlockResult Result, bool IsExclusive, ulong First, ulong Last, int Process, uint Node) Holder(ulong position)
    {
        PlockCall call = _cluster.Call(0, Get(99, position, position));
        Assert.NotNull(call.Result);
        PlockRecord answer = call.Answer.Result;
        return (answer.Result, answer.IsExclusive, answer.First, answer.Last, answer.Process, answer.Node);
    }
}
