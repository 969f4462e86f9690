using System.Collections.Concurrent;
using System.Net;
using Cluster.Transport.Polling;
using Cluster.Transport.Security;

namespace Cluster.Transport.Tests;

public sealed class IdleCloseTests
{
    private readonly Receiver _receiver = new();
    private readonly ConcurrentQueue<LinkStatus> _reports = new();

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Closes_that_race_with_frames_lose_and_reorder_none_and_are_no_failures(bool usesTls, bool isShared)
    {
        LinkKey key = new();
        using SocketLoop? loop = isShared ? new() : null;
        LinkOptions listening = Ends.Listener with { Key = key, Loop = loop, ReaderThreads = 1 };
        LinkOptions dialing = Ends.Dialer with { Upgrade = usesTls ? key.PinnedTo(Ends.Dialer.Identity, key.Fingerprint) : null };
        await using LinkListener listener = LinkListener.Start(listening, Ends.AnyPort, _receiver);
        await using OutboundLink link = new(dialing, 2, listener.EndPoint, _reports.Enqueue);

        int sent = 0;
        while (_receiver.Connects.Count < 20 && sent < 16_000)
        {
            link.TrySend(Ends.Frame($"{sent++}"));
            link.Flush(LinkPriority.Bulk);
            link.CloseIdle();
            await Task.Delay(sent % 3, TestContext.Current.CancellationToken);
        }

        await Eventually.Holds(() => _receiver.Frames.Count == sent && link.StatusOf(LinkPriority.Bulk).IsIdle, "the last close");
        Assert.Equal(Enumerable.Range(0, sent).Select(number => $"{number}"), _receiver.Texts);
        Assert.True(_receiver.Connects.Count >= 20);
        Assert.All(_reports, status => Assert.True(status is { Failure: null, LastError: null, FramesDropped: 0 }, $"{status}"));
    }

    [Fact]
    public async Task The_next_connection_waits_until_a_paused_listener_has_read_the_closed_one()
    {
        using ManualResetEventSlim resumed = new();
        _receiver.OnFrame = (_, _) => resumed.Wait(Eventually.Deadline);
        await using LinkListener listener = LinkListener.Start(Ends.Listener with { ReaderThreads = 2 }, Ends.AnyPort, _receiver);
        await using OutboundLink link = new(Ends.Dialer, 2, listener.EndPoint);
        link.TrySend(Ends.Frame("a"));
        link.TrySend(Ends.Frame("b"));
        link.CloseIdle();
        await Eventually.Holds(() => link.StatusOf(LinkPriority.Bulk).FramesSent == 2, "the first frames to leave");

        // The pauses only give a wrong link the time to overtake.
        await Task.Delay(100, TestContext.Current.CancellationToken);
        link.TrySend(Ends.Frame("c"));
        await Task.Delay(100, TestContext.Current.CancellationToken);
        resumed.Set();

        await Eventually.Holds(() => _receiver.Texts.Contains("c"), "the last frame");
        Assert.Equal(["a", "b", "c"], _receiver.Texts);
    }

    [Fact]
    public async Task A_link_that_reaches_no_listener_stops_dialling_until_the_next_frame()
    {
        IPEndPoint place = Ends.OwnPort();
        await using OutboundLink link = new(Ends.Dialer, 2, place);
        link.TrySend(Ends.Frame("old"));
        await Eventually.Holds(() => link.StatusOf(LinkPriority.Bulk).Failure is not null, "a failed attempt");

        link.CloseIdle();

        await Eventually.Holds(
            () => link.StatusOf(LinkPriority.Bulk) is { IsIdle: true, Failure: null, FramesDropped: 1 }, "the link to give up");
        await using LinkListener listener = LinkListener.Start(Ends.Listener, place, _receiver);
        link.TrySend(Ends.Frame("new"));
        await Eventually.Holds(() => !_receiver.Frames.IsEmpty, "the next frame");
        Assert.Equal(["new"], _receiver.Texts);
    }
}
