using System.Collections.Concurrent;
using System.Net.Sockets;
using Cluster.Transport.Polling;
using Cluster.Transport.Security;

namespace Cluster.Transport.Tests;

/// <summary>A listener whose connections are all read by one <see cref="SocketLoop"/>.</summary>
public sealed class SharedLoopTests : IDisposable
{
    private readonly SocketLoop _loop = new() { PollsBriefly = true };
    private readonly LinkKey _key = new();
    private readonly Receiver _receiver = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private LinkOptions Listening => Ends.Listener with { Loop = _loop, Key = _key, EvictsPendingHellos = true };

    public void Dispose() => _loop.Dispose();

    [Fact]
    public async Task Forty_peers_that_dial_at_once_are_greeted_and_read_with_one_thread_beside_the_pool()
    {
        ConcurrentDictionary<Thread, bool> isOfPool = new();
        void NoteThread() => isOfPool[Thread.CurrentThread] = Thread.CurrentThread.IsThreadPoolThread;
        _receiver.OnFrame = (_, _) => NoteThread();
        LinkOptions options = Listening with
        {
            MaxPendingHellos = 2,
            ExpectedHellos = () => 400,
            Admission = _ =>
            {
                NoteThread();
                return null;
            },
        };
        await using LinkListener listener = LinkListener.Start(options, Ends.AnyPort, _receiver);
        OutboundLink[] links = [.. Enumerable.Range(10, 40).Select(node => LinkTo(listener, (uint)node))];

        for (int round = 1; round <= 3; round++)
        {
            Array.ForEach(links, link => link.TrySend(Ends.Frame("hello")));
            await Eventually.Holds(() => _receiver.Frames.Count == round * links.Length, "a frame of each peer");
        }

        // Spare threads stand in for the pool while the handshakes keep it busy.
        Assert.Single(isOfPool, thread => !thread.Value && thread.Key.Name != "cluster work");
        Assert.Empty(_receiver.Refusals);
        await Task.WhenAll(links.Select(link => link.DisposeAsync().AsTask()));
        await Eventually.Holds(() => _receiver.Disconnects.Count == links.Length, "the end of each connection");
    }

    [Theory]
    [InlineData(3)]
    [InlineData(10)]
    public async Task A_half_sent_frame_holds_up_no_other_peer(int sentBytes)
    {
        await using LinkListener listener = LinkListener.Start(Listening, Ends.AnyPort, _receiver);
        await using NetworkStream slow = await GreetAsync(listener);
        byte[] frame = await FramesAsync("slow", 1);
        await slow.WriteAsync(frame.AsMemory(0, sentBytes), Token);

        await using OutboundLink other = LinkTo(listener, 3);
        for (int count = 1; count <= 3; count++)
        {
            other.TrySend(Ends.Frame("quick"));
            await Eventually.Holds(() => _receiver.Frames.Count == count, "the other peer's frame");
        }

        await slow.WriteAsync(frame.AsMemory(sentBytes), Token);
        await Eventually.Holds(() => _receiver.Texts.Contains("slow"), "the completed frame");
    }

    [Fact]
    public async Task A_peer_that_sends_faster_than_it_is_read_holds_up_no_other_peer()
    {
        _receiver.OnFrame = (_, _) => Thread.Sleep(1);
        await using LinkListener listener = LinkListener.Start(Listening, Ends.AnyPort, _receiver);
        await using OutboundLink other = LinkTo(listener, 3);
        other.TrySend(Ends.Frame("first"));
        await Eventually.Holds(() => !_receiver.Frames.IsEmpty, "the other peer's connection");
        _receiver.OnFrame += (_, _) =>
        {
            if (_receiver.Frames.Count == 50)
            {
                other.TrySend(Ends.Frame("quick"));
                other.Flush(LinkPriority.Bulk);
            }
        };

        await using NetworkStream busy = await GreetAsync(listener);
        await busy.WriteAsync(await FramesAsync(new string('x', 8000), 500), Token);

        await Eventually.Holds(() => _receiver.Frames.Count == 502, "all frames");
        Assert.NotEqual("quick", _receiver.Texts.Last());
    }

    [Fact]
    public async Task Frames_larger_than_any_buffer_arrive_whole_and_in_order()
    {
        await using LinkListener listener = LinkListener.Start(Listening, Ends.AnyPort, _receiver);
        await using OutboundLink link = LinkTo(listener, 3);
        string[] texts = [.. Enumerable.Range(0, 63).Select(number => new string((char)('0' + number), 1 << (number % 21)))];

        Array.ForEach(texts, text => link.TrySend(Ends.Frame(text)));

        await Eventually.Holds(() => _receiver.Frames.Count == texts.Length, "all frames");
        Assert.Equal(texts, _receiver.Texts);
    }

    // Nothing follows a burst, so what stayed in the buffer of TLS would never be read.
    [Theory]
    [InlineData(1024)]
    [InlineData(16_384)]
    [InlineData(16_385)]
    [InlineData(65_536)]
    public async Task A_burst_that_ends_at_the_edge_of_a_record_or_buffer_is_read_to_its_end(int frameBytes)
    {
        await using LinkListener listener = LinkListener.Start(Listening, Ends.AnyPort, _receiver);
        await using OutboundLink link = LinkTo(listener, 3);
        ReadOnlyMemory<byte> body = Ends.Frame(new string('x', frameBytes - FrameConnection.HeaderBytes));
        int sent = 0;
        foreach (int burst in (int[])[1, 2, 4, 5, 16, 17, 64, 65])
        {
            for (int i = 0; i < burst; i++, sent++)
            {
                Assert.True(link.TrySend(body));
            }

            await Eventually.Holds(() => _receiver.Frames.Count == sent, $"a burst of {burst} frames");
        }
    }

    private static async Task<NetworkStream> GreetAsync(LinkListener listener)
    {
        Socket socket = LinkSocket.For(listener.EndPoint);
        await socket.ConnectAsync(listener.EndPoint, Token);
        NetworkStream stream = new(socket, ownsSocket: true);
        await new LinkHello(Ends.Dialer.Identity, 2, LinkPriority.Bulk).SendAsync(new(stream, LinkHello.MaxBytes), Token);
        return stream;
    }

    private static async Task<byte[]> FramesAsync(string text, int count)
    {
        MemoryStream bytes = new();
        await using FrameConnection frames = new(bytes, text.Length);
        for (int i = 0; i < count; i++)
        {
            frames.Buffer(Ends.Frame(text));
        }

        await frames.FlushAsync(Token);
        return bytes.ToArray();
    }

    private OutboundLink LinkTo(LinkListener listener, uint node)
    {
        LinkIdentity identity = Ends.Dialer.Identity with { Node = node };
        return new(new() { Identity = identity, Upgrade = _key.PinnedTo(identity, _key.Fingerprint) }, 2, listener.EndPoint);
    }
}
