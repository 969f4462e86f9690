using Cluster.Locks.DistributedLock;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;
using Medallion.Threading;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>What users of DistributedLock's other providers rely on.</summary>
public sealed class SynchronizationProviderTests : IAsyncLifetime
{
    private static readonly TimeSpan s_brief = TimeSpan.FromMilliseconds(20);

    private TestCluster _cluster = null!;
    private ClusterSynchronizationProvider _provider = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(1);
        _provider = new ClusterSynchronizationProvider("s", _cluster[0].Socket);
    }

    public async ValueTask DisposeAsync()
    {
        await _provider.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5000)]
    public async Task A_lock_of_any_name_excludes_and_its_tokens_grow(int length)
    {
        string name = new('n', length);
        IDistributedLock mutex = _provider.CreateLock(name);
        Assert.Equal(name, mutex.Name);
        IDistributedSynchronizationHandle first = await mutex.AcquireAsync();
        FencingToken token = first.GetFencingToken();

        Assert.Null(mutex.TryAcquire());
        Assert.Null(await mutex.TryAcquireAsync(s_brief));
        Assert.Throws<TimeoutException>(() => mutex.Acquire(s_brief));
        await _provider.AcquireLock(name + "N", TimeSpan.FromTicks(1)).DisposeAsync();
        ValueTask<IDistributedSynchronizationHandle> next = mutex.AcquireAsync();
        first.Dispose();
        first.Dispose();

        await using IDistributedSynchronizationHandle second = await Eventually.Ends(next.AsTask(), "the lock");
        Assert.True(second.GetFencingToken() > token);
        Assert.Throws<ObjectDisposedException>(() => first.HandleLostToken);
    }

    [Fact]
    public async Task A_blocking_call_may_follow_an_awaited_one_on_the_same_thread()
    {
        await Eventually.Ends(Task.Run(UseAsync), "both locks");

        async Task UseAsync()
        {
            await using IDistributedSynchronizationHandle awaited = await _provider.AcquireLockAsync("a");
            using IDistributedSynchronizationHandle? blocking = _provider.TryAcquireLock("b");
            Assert.NotNull(blocking);
        }
    }

    [Fact]
    public async Task Bad_arguments_throw_at_once_and_cancellation_comes_through_the_task()
    {
        IDistributedLock mutex = _provider.CreateLock("a");
        Assert.Throws<ArgumentNullException>(() => _provider.CreateLock(null!));
        Assert.Throws<ArgumentOutOfRangeException>(() => _provider.CreateSemaphore("a", 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => { _ = mutex.AcquireAsync(TimeSpan.FromSeconds(-2)).AsTask(); });
        Assert.Throws<ArgumentOutOfRangeException>(() => { _ = mutex.TryAcquireAsync(TimeSpan.FromDays(25)).AsTask(); });
        Assert.True(mutex.AcquireAsync(null, new CancellationToken(true)).AsTask().IsCanceled);

        await using IDistributedSynchronizationHandle held = await mutex.AcquireAsync();
        using CancellationTokenSource giveUp = new(s_brief);
        Assert.ThrowsAny<OperationCanceledException>(() => mutex.Acquire(null, giveUp.Token));
    }

    [Fact]
    public async Task Readers_share_with_one_upgrader_which_goes_before_a_waiting_writer()
    {
        IDistributedUpgradeableReaderWriterLock shared = _provider.CreateUpgradeableReaderWriterLock("a");
        IDistributedSynchronizationHandle reader = shared.AcquireReadLock();
        IDistributedLockUpgradeableHandle upgrader = shared.AcquireUpgradeableReadLock();
        shared.AcquireReadLock(TimeSpan.Zero).Dispose();
        Assert.Null(shared.TryAcquireUpgradeableReadLock());
        Assert.Null(shared.TryAcquireWriteLock());
        Assert.False(upgrader.TryUpgradeToWriteLock());
        Assert.Throws<TimeoutException>(() => upgrader.UpgradeToWriteLock(s_brief));

        Task<IDistributedSynchronizationHandle> writer = shared.AcquireWriteLockAsync().AsTask();
        Assert.Null(shared.TryAcquireReadLock());
        Task upgrade = upgrader.UpgradeToWriteLockAsync().AsTask();
        reader.Dispose();
        await Eventually.Ends(upgrade, "the upgrade");
        Assert.False(writer.IsCompleted);
        Assert.Throws<InvalidOperationException>(() => upgrader.TryUpgradeToWriteLock());

        upgrader.Dispose();
        Assert.Throws<ObjectDisposedException>(() => upgrader.TryUpgradeToWriteLock());
        (await Eventually.Ends(writer, "the writer")).Dispose();
    }

    [Fact]
    public async Task A_semaphore_admits_its_count_also_over_a_given_lock_space()
    {
        await using ClusterSynchronizationProvider given = new(await _cluster[0].ConnectAsync());
        IDistributedSemaphore semaphore = given.CreateSemaphore("a", 2);
        await using IDistributedSynchronizationHandle first = await _provider.AcquireSemaphoreAsync("a", 2);
        IDistributedSynchronizationHandle second = semaphore.Acquire();

        Assert.Null(semaphore.TryAcquire());
        Assert.Throws<TimeoutException>(() => semaphore.Acquire(s_brief));
        second.Dispose();
        await semaphore.Acquire(TimeSpan.Zero).DisposeAsync();
    }

    [Fact]
    public async Task A_handle_outlasts_its_provider_and_a_disposed_one_is_not_lost()
    {
        IDistributedSynchronizationHandle held = await _provider.AcquireLockAsync("a");
        CancellationToken lost = held.HandleLostToken;
        await _provider.DisposeAsync();
        await using ClusterSynchronizationProvider other = new("s", _cluster[0].Socket);

        Assert.Throws<ObjectDisposedException>(() => _provider.AcquireLock("b"));
        Assert.Null(await other.TryAcquireLockAsync("a"));
        await held.DisposeAsync();
        await other.AcquireLock("a", Eventually.Deadline).DisposeAsync();
        Assert.False(lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_lost_lock_is_kept_until_its_handle_is_disposed_while_the_provider_goes_on()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using ClusterSynchronizationProvider provider = new("s", node.Socket);
        IDistributedSynchronizationHandle held = await provider.AcquireLockAsync("a");
        CancellationToken lost = held.HandleLostToken;

        LockQuestion order = new() { Topic = LockTopic.EndSessions, Process = Environment.ProcessId };
        node.Ask(order, InspectionJson.Default.EndedSessionsReport);
        await Eventually.Holds(() => lost.IsCancellationRequested, "the loss");

        Assert.True(held.HandleLostToken.IsCancellationRequested);
        Assert.Null(await provider.TryAcquireLockAsync("a", s_brief));
        await held.DisposeAsync();
        await using IDistributedSynchronizationHandle next = await provider.AcquireLockAsync("a", Eventually.Deadline);
        Assert.False(next.HandleLostToken.IsCancellationRequested);
    }

    [Fact]
    public async Task A_provider_connects_when_lockd_is_there()
    {
        string path = Path.Combine(_cluster.Folder, "later.sock");
        await using ClusterSynchronizationProvider early = new("s", path);
        await Assert.ThrowsAsync<LockdConnectException>(() => early.AcquireLockAsync("a", s_brief).AsTask());

        File.CreateSymbolicLink(path, _cluster[0].Socket);

        await using IDistributedSynchronizationHandle? held = await early.TryAcquireLockAsync("a");
        Assert.NotNull(held);
    }
}
