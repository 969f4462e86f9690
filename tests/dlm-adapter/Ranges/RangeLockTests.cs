using System.Net.Sockets;
using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Tests;
using Google.Protobuf;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>Range locks as users of both managers see them.</summary>
public sealed class RangeLockTests
{
    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task Only_locks_that_overlap_conflict(string manager)
    {
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 2);
        HeldLock low = await cluster[0].LockAsync("f", LockMode.EX, On(0, 99));
        HeldLock high = await cluster[1].LockAsync("f", LockMode.PR, On(100, 199));
        await high.ConvertAsync(LockMode.EX);

        Assert.Equal((new LockRange(0, 99), new LockRange(100, 199)), (low.Range, high.Range));
        await Assert.ThrowsAsync<LockNotAvailableException>(
            async () => await cluster[1].LockAsync("f", LockMode.CR, On(99, 99) with { Flags = LockFlags.NoQueue }));
        await Assert.ThrowsAsync<LockNotAvailableException>(
            async () => await cluster[1].LockAsync("f", LockMode.CR, LockRequestOptions.NoQueue));
        LockConflict? conflict = await cluster[1].FindConflictAsync("f", LockMode.CR, new LockRange(5, 5));
        Assert.Equal(
            (LockMode.EX, low.Range, cluster.NodeOf(0).Id, Environment.ProcessId),
            (conflict!.Mode, conflict.Range, conflict.Node, conflict.Process));
        Assert.Null(await cluster[1].FindConflictAsync("f", LockMode.EX, new LockRange(200, 200)));

        await Assert.ThrowsAsync<ArgumentException>(async () => await low.ConvertAsync(LockMode.EX, On(0, 100)));
        await Assert.ThrowsAsync<ArgumentException>(
            async () => await low.ConvertAsync(LockMode.EX, new() { Flags = LockFlags.ValBlk }));
        await Assert.ThrowsAsync<ArgumentException>(async () => await cluster[0].LockAsync("f", LockMode.EX, On(2, 1)));
        Assert.Equal(new LockRange(0, 99), low.Range);
    }

    [Theory]
    [MemberData(nameof(RangeCluster.Managers), MemberType = typeof(RangeCluster))]
    public async Task Writers_of_interleaved_blocks_get_notices_with_growth_and_none_with_lock_ahead(string manager)
    {
        const int Blocks = 10;
        await using RangeCluster cluster = await RangeCluster.StartAsync(manager, 2);
        int notices = 0;
        LockRequestOptions cached = new()
        {
            OnBlocking = (held, mode) =>
            {
                Interlocked.Increment(ref notices);
                _ = held.UnlockAsync().AsTask();
            },
        };
        LockRange[] blocks =
            [.. Enumerable.Range(0, Blocks).Select(each => new LockRange((ulong)each * 10, ((ulong)each * 10) + 9))];
        foreach (int writer in new[] { 0, 1 })
        {
            // The second also asks for the first one's blocks, and does not get them.
            LockRange[] own = [.. blocks.Where((_, index) => index % 2 == writer)];
            IReadOnlyList<HeldLock> ahead =
                await cluster[writer].LockAheadAsync("ahead", LockMode.PW, writer == 0 ? own : blocks, cached);
            Assert.Equal(own, ahead.Select(held => held.Range));
        }

        for (int block = 0; block < Blocks; block++)
        {
            LockRequestOptions growing = cached with { Range = blocks[block], Grow = true };
            HeldLock grown = await Eventually.Ends(
                cluster[block % 2].LockAsync("grown", LockMode.PW, growing).AsTask(), "the grant");
            Assert.Equal(LockRange.Whole, grown.Range);
        }

        Assert.Equal(Blocks - 1, notices);
    }

    [Fact]
    public async Task The_master_reports_each_range()
    {
        await using InProcess.Tests.TestCluster cluster = await InProcess.Tests.TestCluster.StartAsync(1);
        await cluster[0].Lock("f", LockMode.PR, On(0, 4095));
        await cluster[0].Lock("f", LockMode.NL);
        using CancellationTokenSource enough = new();
        Task<HeldLock> waiting = cluster[0].Lock("f", LockMode.EX, On(100, ulong.MaxValue), enough.Token);
        string question = new LockQuestion { Topic = LockTopic.Resources, Name = "f" }.ToText();
        string answer = cluster.Cluster.Inspect(cluster[0].Space.Member, question);
        IReadOnlyList<LockReport> locks =
            JsonSerializer.Deserialize(answer, InspectionJson.Default.ResourcePage)!.Resources[0].Locks;

        Assert.Equal(["0-4095", null, "100-end"], locks.Select(each => each.Range));
        Assert.Equal([locks[0].Id], locks[2].WaitsFor);
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public async Task Lockd_checks_ranges_and_keeps_the_families_of_sessions_apart()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using RawClient one = await RawClient.GreetedAsync(cluster[0].Socket);
        await using RawClient other = await RawClient.GreetedAsync(cluster[0].Socket);

        Assert.True(one.Welcome.HasRanges);
        Assert.Equal(Failure.Invalid, (await TakeAsync(one, 1, first: 10, LockFlags.None)).Failed.Failure);
        Assert.Equal(Failure.Invalid, (await TakeAsync(one, 2, first: 0, LockFlags.Persistent)).Failed.Failure);
        Assert.Equal(9UL, (await TakeAsync(one, 3, first: 0, LockFlags.NoQueue)).Granted.Held.Range.Last);
        Assert.NotNull((await TakeAsync(one, 4, first: 0, LockFlags.NoQueue)).Granted);
        Assert.Equal(Failure.NotAvailable, (await TakeAsync(other, 1, first: 0, LockFlags.NoQueue)).Failed.Failure);
        one.Send(new ClientMessage { Goodbye = new Goodbye() });
        await one.UntilClosedAsync();

        static Task<ServerMessage> TakeAsync(RawClient client, ulong number, ulong first, LockFlags flags)
        {
            ByteRange range = new() { First = first, Last = 9, Family = 1 };
            TakeLock take = new() { Lock = number, Resource = "f", Mode = Mode.Ex, Flags = (uint)flags, Range = range };
            client.Send(new ClientMessage { TakeLock = take });
            return client.ReceiveAsync();
        }
    }

    [Fact]
    public async Task A_client_sends_no_range_to_a_lockd_that_would_ignore_it()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("lockd-");
        string path = Path.Combine(folder.FullName, "old.sock");
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        Task<LockdClient> connecting = LockdClient.ConnectAsync(path, "s");
        using Socket old = await Eventually.Ends(listener.AcceptAsync(), "the client");
        old.Send(RawClient.Frame(new ServerMessage { Welcome = new Welcome { Version = 1 } }.ToByteArray()));
        await using LockdClient client = await connecting;

        LockRefusedException refusal = await Assert.ThrowsAsync<LockRefusedException>(
            () => Eventually.Ends(client.LockAsync("f", LockMode.EX, On(0, 9)).AsTask(), "the refusal"));
        Assert.Contains("upgrade", refusal.Message, StringComparison.Ordinal);
        old.Close();
        folder.Delete(recursive: true);
    }

    private static LockRequestOptions On(ulong first, ulong last) => new() { Range = new LockRange(first, last) };
}
