using System.Text.Json;
using Cluster.Locks.Contract;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>POSIX locks where time matters: waiting, failures and restarts.</summary>
public sealed class PosixLockTests
{
    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task A_byte_that_stays_locked_is_never_granted_to_a_waiter(string manager)
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 2);
        await using PosixLocks holder = new(cluster[0]), other = new(cluster[1]);
        await holder.LockAsync(Write(1, 0, 20));
        Task waiter = await StartWaitingAsync(other, Write(2, 10, 10));
        Random random = new(1);
        for (int step = 0; step < 100; step++)
        {
            ulong first = (ulong)random.Next(20);
            PosixLock changed = Write(1, first, first + (ulong)random.Next(8)) with { IsExclusive = random.Next(2) == 0 };
            if (random.Next(2) == 0 && !changed.Range.Overlaps(new LockRange(10, 10)))
            {
                await holder.UnlockAsync("f", 1, changed.Range);
            }
            else
            {
                Assert.True(await holder.TryLockAsync(changed), $"step {step}");
            }
        }

        Assert.NotNull(await other.TestAsync(Write(2, 10, 10)));
        Assert.False(waiter.IsCompleted);
        await holder.UnlockAsync("f", 1, new LockRange(10, 10));
        await Eventually.Ends(waiter, "the waiter");
        Assert.Equal([Write(2, 10, 10)], other.ListHeld());
    }

    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task A_wait_holds_nothing_and_ends_by_cancellation_or_close(string manager)
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 2);
        await using PosixLocks holder = new(cluster[0]), other = new(cluster[1]);
        PosixLock read = Write(1, 0, 9) with { IsExclusive = false };
        await holder.LockAsync(read);
        await other.LockAsync(read); // the same number through another object is another owner
        using CancellationTokenSource signal = new();
        Task interrupted = await StartWaitingAsync(other, Write(1, 0, 30), signal.Token);
        Task closed = await StartWaitingAsync(other, Write(1, 5, 5));

        Assert.Equal([Write(1, 0, 30), Write(1, 5, 5)], other.ListWaiting());
        Assert.True(await holder.TryLockAsync(Write(1, 20, 20)));
        await signal.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Eventually.Ends(interrupted, "the cancellation"));
        Assert.Equal([read], other.ListHeld());
        await other.ReleaseAllAsync("f", 1);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Eventually.Ends(closed, "the close"));
        Assert.Empty(other.ListHeld().Concat(other.ListWaiting()));
        Assert.True(await holder.TryLockAsync(Write(1, 0, 30)));
    }

    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task Two_readers_that_both_upgrade_are_a_deadlock(string manager)
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 2);
        TimeSpan interval = TimeSpan.FromMilliseconds(20);
        await using PosixLocks one = new(cluster[0]) { DeadlockInterval = interval };
        await using PosixLocks other = new(cluster[1]) { DeadlockInterval = interval };
        await one.LockAsync(Write(1, 0, 9) with { IsExclusive = false });
        await other.LockAsync(Write(1, 0, 9) with { IsExclusive = false });
        Task[] upgrades = [one.LockAsync(Write(1, 0, 4)), other.LockAsync(Write(1, 5, 9))];

        Task victim = await Eventually.Ends(Task.WhenAny(upgrades), "the deadlock search");
        await Assert.ThrowsAsync<LockDeadlockException>(() => victim);
        await (victim == upgrades[0] ? one : other).ReleaseAllAsync("f", 1);
        await Eventually.Ends(upgrades.Single(each => each != victim), "the other upgrade");
    }

    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task A_failed_nodes_locks_pass_on_only_after_it_is_fenced(string manager)
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 3);
        await using PosixLocks survivor = new(cluster[0]), doomed = new(cluster[2]);
        await survivor.LockAsync(Write(1, 100, 100));
        await doomed.LockAsync(Write(2, 0, 9) with { Process = 4711 });
        Task waiter = await StartWaitingAsync(survivor, Write(1, 5, 20));
        await cluster.FailLastAsync();

        LockConflict? conflict = await Eventually.Ends(survivor.TestAsync(Write(1, 5, 20)), "the test");
        Assert.Equal((cluster.NodeOf(2).Id, 4711), (conflict!.Node, conflict.Process));
        Assert.False(waiter.IsCompleted);
        cluster.FenceLast();
        await Eventually.Ends(waiter, "the waiter");
        Assert.Equal([Write(1, 5, 20), Write(1, 100, 100)], survivor.ListHeld());
    }

    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task The_same_number_in_two_objects_is_no_deadlock(string manager)
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 1);
        await using PosixLocks holder = new(cluster[0]);
        await using PosixLocks other = new(cluster[0]) { DeadlockInterval = TimeSpan.FromMilliseconds(10) };
        await holder.LockAsync(Write(1, 0, 9));
        Task waiter = await StartWaitingAsync(other, Write(1, 0, 9));

        // A real deadlock that begins later, and is searched for less often, is found after any false one.
        await using PosixLocks slower = new(cluster[0]) { DeadlockInterval = TimeSpan.FromMilliseconds(50) };
        await slower.LockAsync(Write(2, 0, 0) with { File = "g" });
        await slower.LockAsync(Write(3, 0, 0) with { File = "h" });
        Task[] crossed =
            [slower.LockAsync(Write(2, 0, 0) with { File = "h" }), slower.LockAsync(Write(3, 0, 0) with { File = "g" })];
        Task victim = await Eventually.Ends(Task.WhenAny(crossed), "the deadlock search");
        await Assert.ThrowsAsync<LockDeadlockException>(() => victim);

        await holder.ReleaseAllAsync("f", 1);
        await Eventually.Ends(waiter, "the waiter");
    }

    [Fact]
    public async Task A_stored_list_is_restored_except_for_what_another_owner_has_taken()
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(RangeCluster.InProcess, 1);
        PosixLock[] held = [Write(1, 0, 9), Write(1, 20, ulong.MaxValue), Write(2, 0, 0) with { File = "g", Process = 7 }];
        string stored;
        await using (PosixLocks before = new(cluster[0]))
        {
            Assert.Empty(await before.RestoreAsync(held));
            stored = JsonSerializer.Serialize(before.ListHeld());
        }

        await using PosixLocks other = new(cluster[0]), after = new(cluster[0]);
        await other.LockAsync(Write(3, 9, 9));
        Assert.Equal([held[0]], await after.RestoreAsync(JsonSerializer.Deserialize<PosixLock[]>(stored)!));
        Assert.Equal(held[1..], after.ListHeld());
    }

    [Fact]
    public async Task A_split_that_is_refused_changes_nothing()
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(RangeCluster.InProcess, 1);
        RationedSpace space = new(cluster[0]);
        await using PosixLocks locks = new(space);
        await locks.LockAsync(Write(1, 0, 9));

        space.RequestsLeft = 1;
        await Assert.ThrowsAsync<LockRefusedException>(() => locks.UnlockAsync("f", 1, new LockRange(4, 5)));
        space.RequestsLeft = 2;
        await Assert.ThrowsAsync<LockRefusedException>(() => locks.LockAsync(Write(1, 4, 5) with { IsExclusive = false }));

        Assert.Equal([Write(1, 0, 9)], locks.ListHeld());
        Assert.Equal(1, (await cluster[0].GetStatusAsync()).Counters.Held);
        await locks.ReleaseAllAsync("f", 1);
        Assert.Null(await cluster[0].FindConflictAsync("f", LockMode.EX, LockRange.Whole));
    }

    private static PosixLock Write(ulong owner, ulong first, ulong last) => new("f", owner, IsExclusive: true, new(first, last));

    // The test follows the request in order, so the master has queued that when this ends.
    private static async Task<Task> StartWaitingAsync(
        PosixLocks locks, PosixLock wanted, CancellationToken cancellation = default)
    {
        Task waiter = locks.LockAsync(wanted, cancellation);
        Assert.NotNull(await locks.TestAsync(wanted, CancellationToken.None));
        return waiter;
    }

    /// <summary>Refuses requests as lockd does at a limit.</summary>
    private sealed class RationedSpace(ILockSpace inner) : ILockSpace
    {
        public int RequestsLeft { get; set; } = int.MaxValue;

        public string Name => inner.Name;

        public int ValueBlockSize => inner.ValueBlockSize;

        public CancellationToken Lost => inner.Lost;

        public string? LostReason => inner.LostReason;

        public CancellationToken LeaveRequested => inner.LeaveRequested;

        public ValueTask<HeldLock> LockAsync(
            string resource, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default) =>
            RequestsLeft-- > 0 ? inner.LockAsync(resource, mode, options, cancellation) : throw new LockRefusedException("limit");

        public ValueTask<LockSpaceStatus> GetStatusAsync(CancellationToken cancellation = default) =>
            inner.GetStatusAsync(cancellation);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
