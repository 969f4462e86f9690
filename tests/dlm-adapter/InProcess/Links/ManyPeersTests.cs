using System.Collections.Concurrent;
using System.Net;
using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Membership;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>Twenty processes that send to one.</summary>
public sealed class ManyPeersTests : IMemberPortReceiver, IAsyncDisposable
{
    private const int Peers = 20;

    private readonly ConcurrentQueue<(Thread Thread, bool IsOfPool)> _arrivals = new();
    private readonly MemberNetwork[] _networks;
    private readonly MemberPort[] _ports;
    private int _reconnects;
    private volatile ManualResetEventSlim? _resumed;

    public ManyPeersTests()
    {
        IPEndPoint any = new(IPAddress.Loopback, 0);
        _networks = [.. Enumerable.Range(1, Peers + 1).Select(n => MemberNetwork.Listen(any, new((uint)n), NullLogger.Instance))];
        _ports = [.. _networks.Select(network => network.Open(new MemberId(network.Identity.Node), this))];
        GroupMember[] members =
        [
            .. _networks.Select((network, slot) => new GroupMember(
                _ports[slot].Self, slot, new NodeId(network.Identity.Node), $"n{slot}", new Incarnation(1), $"{network.EndPoint}")
            {
                KeyFingerprint = network.KeyFingerprint,
            }),
        ];
        Array.ForEach(_ports, port => port.SetMembers(members));
    }

    [Fact]
    public async Task One_thread_reads_all_peers()
    {
        await SendAsync(_ports[1..]);
        await SendAsync(_ports[1..]);

        Assert.Single(_arrivals.Distinct(), arrival => !arrival.IsOfPool);
    }

    [Fact]
    public async Task Unused_links_close_and_open_again_without_counting_as_broken()
    {
        await SendAsync(_ports[1..]);
        Array.ForEach(_networks, network => network.CloseUnusedLinks());
        await SendAsync(_ports[1]);

        Array.ForEach(_networks, network => network.CloseUnusedLinks());

        await Eventually.Holds(() => _networks[0].Peers is [{ Node: 2 }], "only the link in use to be left");
        Assert.All(_ports, port => Assert.Null(port.TroubleWith(_ports[0].Self)));
        await SendAsync(_ports[1..]);
        Assert.Equal(0, _reconnects);
    }

    [Fact]
    public async Task A_slow_handshake_of_a_closed_link_is_not_reported_as_a_cut_but_silence_after_it_is()
    {
        await CloseSecondOfTwoLinksAsync();
        await Eventually.Holds(() => ReportsSilence(_ports[1]), "the first answer on the new link to be due");
        using ManualResetEventSlim resumed = new();
        _resumed = resumed;
        await SendAsync(_ports[1]); // Holds the listener's loop, and so its handshakes.

        Task arrival = SendAsync(_ports[2]);

        await Eventually.Holds(() => !ReportsSilence(_ports[2]), "the handshake to explain the silence");
        Assert.True(ReportsSilence(_ports[1]));
        resumed.Set();
        await arrival;
        await Eventually.Holds(() => ReportsSilence(_ports[2]), "the first answer to be due");
    }

    [Fact]
    public async Task A_closed_link_that_can_not_connect_again_is_reported()
    {
        await CloseSecondOfTwoLinksAsync();
        await _networks[0].DisposeAsync();
        _networks[0] = MemberNetwork.WithoutSockets(new NodeId(1), NullLogger.Instance);

        Send(_ports[2]);

        await Eventually.Holds(() => _ports[2].TroubleWith(_ports[0].Self) is not null, "a failed attempt");
        Assert.True(ReportsSilence(_ports[2]));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_networks.Select(network => network.DisposeAsync().AsTask()));

    void IMemberPortReceiver.Received(ClaimedSender from, ReadOnlyMemory<byte> message)
    {
        _arrivals.Enqueue((Thread.CurrentThread, Thread.CurrentThread.IsThreadPoolThread));
        _resumed?.Wait(Eventually.Deadline);
    }

    void IMemberPortReceiver.Reconnected(MemberId member) => Interlocked.Increment(ref _reconnects);

    void IMemberPortReceiver.CaughtUp()
    {
    }

    void IMemberPortReceiver.MembersChanged()
    {
    }

    private bool ReportsSilence(MemberPort port) => port.UnreachableAmong([_ports[0].Self]).Count == 1;

    private async Task CloseSecondOfTwoLinksAsync()
    {
        await SendAsync(_ports[1], _ports[2]);
        _networks[2].CloseUnusedLinks();
        _networks[2].CloseUnusedLinks();
        await Eventually.Holds(() => _networks[0].Peers is [{ Node: 2 }], "the link to close");
    }

    private void Send(MemberPort port)
    {
        port.Queue(new OutgoingMessage(_ports[0].Self, new LockMessage(new Generation(1), 0, 0, null)));
        port.Flush(now: true);
    }

    private Task SendAsync(params MemberPort[] senders)
    {
        int expected = _arrivals.Count + senders.Length;
        Array.ForEach(senders, Send);
        return Eventually.Holds(() => _arrivals.Count == expected, "a message of each sender");
    }
}
