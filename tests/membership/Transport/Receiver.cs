using System.Collections.Concurrent;
using System.Net;
using System.Text;

namespace Cluster.Transport.Tests;

/// <summary>Remembers all that a listener tells.</summary>
internal sealed class Receiver : ILinkReceiver
{
    public ConcurrentQueue<(LinkPeer Peer, string Text)> Frames { get; } = new();

    public ConcurrentQueue<LinkPeer> Connects { get; } = new();

    public ConcurrentQueue<string> Disconnects { get; } = new();

    public ConcurrentQueue<string> Refusals { get; } = new();

    /// <summary>How many frames had come each time that no more had arrived.</summary>
    public ConcurrentQueue<int> CaughtUps { get; } = new();

    /// <summary>Runs first with every frame.</summary>
    public Action<LinkPeer, ReadOnlyMemory<byte>>? OnFrame { get; set; }

    /// <summary>Asked for work after each time that no more had arrived.</summary>
    public Func<IThreadPoolWorkItem?>? OnTakeWork { get; set; }

    public IEnumerable<string> Texts => Frames.Select(frame => frame.Text);

    public void Received(LinkPeer peer, ReadOnlyMemory<byte> body)
    {
        OnFrame?.Invoke(peer, body);
        Frames.Enqueue((peer, Encoding.UTF8.GetString(body.Span)));
    }

    public void CaughtUp() => CaughtUps.Enqueue(Frames.Count);

    public IThreadPoolWorkItem? TakeWork() => OnTakeWork?.Invoke();

    public void Connected(LinkPeer peer) => Connects.Enqueue(peer);

    public void Disconnected(LinkPeer peer, string reason) => Disconnects.Enqueue(reason);

    // A dialer that is held up for a moment starts a second attempt, and closes the one that loses.
    public void Refused(EndPoint? remote, string reason)
    {
        if (reason != RefusalReasons.NothingSent)
        {
            Refusals.Enqueue(reason);
        }
    }
}
