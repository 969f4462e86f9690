using Cluster.Locks.Contract;
using Example;

namespace Cluster.Locks.InProcess.Tests.Samples;

/// <summary>Runs the samples in docs/samples/locks, which are compiled with the tests.</summary>
public sealed class SampleTests
{
    [Fact]
    public async Task A_cached_file_is_read_without_a_message_until_somebody_writes()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        using TemporaryFolder folder = new();
        string path = Path.Combine(folder.Path, "f");
        await File.WriteAllTextAsync(path, "first");
        await using CachedFile reader = new(cluster[0].Space, path);
        await using CachedFile writer = new(cluster[1].Space, path);
        Assert.Equal("first", await writer.ReadAsync());
        Assert.Equal("first", await reader.ReadAsync());

        long requests = cluster[0].Space.Status.Counters.Requests;
        await File.WriteAllTextAsync(path, "behind its back");
        Assert.Equal("first", await reader.ReadAsync());
        Assert.Equal(requests, cluster[0].Space.Status.Counters.Requests);

        await Eventually.Ends(writer.WriteAsync("second"), "the write, though a reader had kept its lock");
        Assert.Equal("second", await reader.ReadAsync());
    }

    [Fact]
    public async Task A_device_has_one_owner_after_the_other_and_refuses_the_former()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        SharedDevice device = new();
        HeldLock slow = await cluster[0].Space.LockAsync("device", LockMode.EX);
        Queue<string> blocks = new(["b1", "b2"]);
        Task next = new DeviceOwner(cluster[1].Space, device).RunAsync(() => blocks.TryDequeue(out string? block) ? block : null, CancellationToken.None);
        device.Write(slow.Token, "a1");
        Assert.False(next.IsCompleted);
        FencingToken old = slow.Token;
        await slow.UnlockAsync();
        await Eventually.Ends(next, "the next owner");
        Assert.Throws<InvalidOperationException>(() => device.Write(old, "a2, which was held up"));
        Assert.Equal(["a1", "b1", "b2"], device.Blocks);
    }

    [Fact]
    public async Task Copies_are_loaded_again_only_after_a_change()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        string stored = "first";
        int loads = 0;
        List<ReplicatedCache> copies = [];
        foreach (TestMember member in cluster.Members)
        {
            copies.Add(await ReplicatedCache.OpenAsync(
                member.Space,
                "record",
                () =>
                {
                    Interlocked.Increment(ref loads);
                    return Task.FromResult(stored);
                },
                record =>
                {
                    stored = record;
                    return Task.CompletedTask;
                }));
        }

        for (int round = 0; round < 5; round++)
        {
            string[] read = await Eventually.Ends(Task.WhenAll(copies.Select(copy => copy.ReadAsync())), "the reads");
            Assert.All(read, record => Assert.Equal("first", record));
        }

        Assert.Equal(3, loads);
        await copies[1].WriteAsync("second");
        Assert.All(await Task.WhenAll(copies.Select(copy => copy.ReadAsync())), record => Assert.Equal("second", record));
        Assert.Equal(6, loads);
        foreach (ReplicatedCache copy in copies)
        {
            await copy.DisposeAsync();
        }
    }
}
