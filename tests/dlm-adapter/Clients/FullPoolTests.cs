using Cluster.Locks.Contract;
using Cluster.Locks.DistributedLock;
using Cluster.Locks.InProcess;
using Cluster.Locks.InProcess.Testing;
using Cluster.Locks.UserSpace.Tests;
using Medallion.Threading;

namespace Cluster.Locks.Clients.Tests;

/// <summary>The libraries in a process whose thread pool runs nothing any more.</summary>
public sealed class FullPoolTests
{
    private static readonly TimeSpan s_brief = TimeSpan.FromMilliseconds(50);

    [Fact]
    public async Task Connecting_grants_timeouts_callbacks_recoveries_and_joins_need_no_thread_of_the_pool()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        string program = Path.Combine(AppContext.BaseDirectory, "Cluster.Locks.Tests.dll");

        ProcessResult result =
            await ProcessRunner.RunAsync("dotnet", [program, "full-pool", cluster[0].Socket], Eventually.Deadline);

        Assert.Equal(
            "blocked granted busy upgraded permit closed ranges notice timeout lost recovered joined ",
            result.Output + result.Error);
    }

    /// <summary>The other process.</summary>
    internal static void Run(string socket)
    {
        InMemoryCluster cluster = new() { UsesSockets = true };
        InMemoryNode[] nodes = [cluster.AddNode("n1"), cluster.AddNode("n2"), cluster.AddNode("n3")];
        LockSpace[] spaces = Array.ConvertAll(nodes, node => node.JoinAsync(new() { Name = "s" }).Result);
        SpinWait.SpinUntil(() => spaces.All(each => each.Status is { State: LockSpaceState.Granting, Members: 3 }));
        using ManualResetEventSlim notice = new(), lost = new();
        HeldLock held = Block(spaces[0].LockAsync("r", LockMode.EX, new() { OnBlocking = (_, _) => notice.Set() }));
        held.Lost.Register(lost.Set);
        BlockPool();

        using (ClusterSynchronizationProvider provider = new("s", socket))
        {
            using IDistributedLockUpgradeableHandle handle = provider.AcquireUpgradeableReadLock("a");
            Console.Write("granted ");
            Console.Write(provider.TryAcquireLock("a", s_brief) is null ? "busy " : "free ");
            handle.UpgradeToWriteLock();
            Console.Write("upgraded ");
            using IDistributedSynchronizationHandle permit = provider.AcquireSemaphore("a", 1);
            Console.Write(provider.TryAcquireSemaphore("a", 1, s_brief) is null ? "permit " : "second ");
        }

        Console.Write("closed ");
        PosixLocks ranges = new(spaces[1]);
        PosixLock whole = new("f", 1, IsExclusive: true, LockRange.Whole);
        Task[] turns = [ranges.LockAsync(whole), ranges.TestAsync(whole), ranges.ReleaseAllAsync("g", 1)];
        Array.ForEach(turns, turn => turn.GetAwaiter().GetResult());
        ranges.DisposeAsync().AsTask().GetAwaiter().GetResult();
        Console.Write("ranges ");
        ValueTask<HeldLock> next = spaces[1].LockAsync("r", LockMode.EX);
        notice.Wait();
        Console.Write("notice ");
        Assert.Throws<LockTimeoutException>(() => Block(spaces[2].LockAsync("r", LockMode.EX, new() { Timeout = s_brief })));
        Console.Write("timeout ");
        nodes[0].Fence();
        lost.Wait();
        Console.Write("lost ");
        Block(next);
        Console.Write("recovered ");
        LockSpace joined = cluster.AddNode("n4").JoinAsync(new() { Name = "s" }).Result;
        Assert.Throws<LockNotAvailableException>(() => Block(joined.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue)));
        Console.Write("joined ");
    }

    private static T Block<T>(ValueTask<T> task) => task.AsTask().GetAwaiter().GetResult();

    private static void BlockPool()
    {
        int threads = Environment.ProcessorCount;
        Assert.True(ThreadPool.SetMinThreads(threads, threads) && ThreadPool.SetMaxThreads(threads, threads));
        using CountdownEvent blocked = new(threads);
        for (int each = 0; each < threads; each++)
        {
            ThreadPool.QueueUserWorkItem(_ =>
            {
                blocked.Signal();
                Thread.Sleep(Timeout.Infinite);
            });
        }

        blocked.Wait();
        Console.Write("blocked ");
    }
}
