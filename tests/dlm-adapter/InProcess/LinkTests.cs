using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Cluster.Transport;

namespace Cluster.Locks.InProcess.Tests;

public sealed class LinkTests
{
    [Fact]
    public async Task A_link_that_breaks_again_and_again_loses_nothing()
    {
        const int Rounds = 40;
        const int Breaks = 100;
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        long counter = 0;
        using CancellationTokenSource stop = new();
        Task flapping = Task.Run(async () =>
        {
            // Bounded: on a loaded machine connecting may take longer than the time between two breaks.
            for (int i = 0; i < Breaks && !stop.IsCancellationRequested; i++)
            {
                cluster[i % 3].Wire.Flap();
                await Task.Delay(15);
            }
        });
        Task users = Task.WhenAll(cluster.Members.Select(async m =>
        {
            for (int i = 0; i < Rounds; i++)
            {
                await using HeldLock held = await m.Lock("r", LockMode.EX);
                counter++;
            }
        }));
        await Eventually.Holds(() => users.IsCompleted, "all users to finish", cluster.Describe);
        await users;
        await stop.CancelAsync();
        await flapping;
        Assert.Equal(3 * Rounds, counter);
        await Eventually.Holds(
            () => cluster.Members.TrueForAll(m => m.Space.Status.Counters is { Held: 0, Waiting: 0 }), "no lock left", cluster.Describe);
        Assert.All(cluster.Members, m => Assert.Empty(m.Logger.Errors));
    }

    [Fact]
    public async Task A_request_made_while_the_link_is_cut_is_granted_after_it_heals()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        HeldLock held = await cluster[0].Lock("r", LockMode.EX);
        cluster[0].Wire.Cut();
        cluster[1].Wire.Cut();
        Task<HeldLock> waiter = cluster[1].Lock("r", LockMode.EX);
        await held.UnlockAsync();
        Assert.False(waiter.IsCompleted);
        cluster[0].Wire.Heal();
        cluster[1].Wire.Heal();
        await using HeldLock granted = await Eventually.Ends(waiter, "the lock after the link has healed");
    }

    [Fact]
    public async Task Bytes_that_are_no_frames_disturb_nobody()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        using Socket stranger = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await stranger.ConnectAsync(cluster[0].EndPoint);
        await stranger.SendAsync("GET / HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray(), SocketFlags.None);
        await Eventually.Holds(() => cluster[0].Logger.Count(4102) == 1, "the refusal to be logged", cluster[0].Logger.ToString);
        await using HeldLock held = await Eventually.Ends(cluster[1].Lock("r", LockMode.EX), "a lock");
    }

    [Fact]
    public async Task Frames_that_hold_no_message_or_are_for_nobody_are_counted_and_dropped()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        long before = cluster[0].Space.Status.Counters.MessagesRefused;
        MemberPort port = cluster[1].Network.Open(new MemberId(9999), new SilentReceiver());
        MemberId target = cluster[0].Space.Member;
        GroupMember known = cluster[0].AsMember();
        port.SetMembers([cluster[1].AsMember() with { Id = port.Self }, known, known with { Id = new MemberId(4711) }]);
        byte[] bytes = new byte[40];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, ulong.MaxValue);
        EncodedMessage nonsense = new(bytes);
        Assert.True(port.TryQueue(target, nonsense));
        Assert.True(port.TryQueue(new MemberId(4711), nonsense));
        port.Flush(now: true);
        await Eventually.Holds(
            () => cluster[0].Space.Status.Counters.MessagesRefused == before + 2, "both frames to be refused", cluster.Describe);
        await Eventually.Holds(() => cluster[0].Logger.Count(4118) == 1, "one of them to be logged", cluster.Describe);
        await using HeldLock held = await cluster[0].Lock("r", LockMode.EX);
    }

    [Fact]
    public async Task What_a_long_step_queues_is_on_its_way_before_the_step_ends()
    {
        LinkOptions options = new() { Identity = new LinkIdentity { ClusterId = "c", Node = 1, Session = 1, ProtocolVersion = 1 } };
        Counting counting = new();
        await using LinkListener listener = LinkListener.Start(options, new IPEndPoint(IPAddress.Loopback, 0), counting);
        LinkAddress address = new(new NodeId(1), listener.EndPoint.ToString()!);
        await using SharedLink link = new(options with { Identity = options.Identity with { Node = 2 } }, address, _ => { });
        for (int i = 0; i < 3000; i++)
        {
            Assert.True(link.TryQueue(new Empty()));
        }

        await Eventually.Holds(() => counting.Frames > 0, "the first of them, though nobody has said that they are to be sent");
    }

    [Theory]
    [InlineData("[fe80::1%3]:7000", "[fe80::2%9]:7001", "[fe80::2%3]:7001")]
    [InlineData("[fe80::1%3]:7000", "[fd00::2]:7001", "[fd00::2]:7001")]
    [InlineData("10.0.0.1:7000", "[fe80::2%9]:7001", "[fe80::2%9]:7001")]
    public void A_link_local_member_is_called_on_this_nodes_interface(string own, string advertised, string called) =>
        Assert.Equal(called, new LinkAddress(new NodeId(2), advertised).Within(LinkAddress.ScopeOf(own)).ToEndPoint().ToString());

    private sealed class Empty : OutgoingFrame
    {
        public override int Length => 1;

        public override void Write(Span<byte> body) => body[0] = 0;
    }

    private sealed class Counting : ILinkReceiver
    {
        private int _frames;

        public int Frames => Volatile.Read(ref _frames);

        public void Received(LinkPeer peer, ReadOnlyMemory<byte> body) => Interlocked.Increment(ref _frames);
    }
}
