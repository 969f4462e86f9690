using System.Net;

namespace Cluster.Transport;

/// <summary>Settings of links; the same record serves both ends.</summary>
public sealed record LinkOptions
{
    /// <summary>Who this end is.</summary>
    public required LinkIdentity Identity { get; init; }

    /// <summary>Resolves the host names of endpoints.</summary>
    public NameCache Names { get; init; } = NameCache.Shared;

    /// <summary>
    /// On a link: further endpoints of the same listener, in order of preference, for when the link's own fails. Asked a few
    /// times a second, on the pool, and must not throw. <see cref="Upgrade"/> has to throw if another process answers there.
    /// </summary>
    public Func<IReadOnlyList<EndPoint>>? OtherPaths { get; init; }

    /// <summary>The greatest frame, in bytes; the same on all ends.</summary>
    public int MaxFrameBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>The most frames that wait in one queue.</summary>
    public int MaxQueuedFrames { get; init; } = 16 * 1024;

    /// <summary>The most bytes that wait in one queue; a single frame may be larger.</summary>
    public long MaxQueuedBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>What a full queue drops.</summary>
    public QueueOverflow Overflow { get; init; } = QueueOverflow.DropOldest;

    /// <summary>The deadline of connecting, until the other end's kernel has taken the connection.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The deadline of upgrade and hello together. It is long because the other end is there and only has much to do: who gives up and begins again
    /// gives it more, and when everybody does so nobody gets through.
    /// </summary>
    public TimeSpan GreetingTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A write that takes longer ends the connection: the other end reads no more.</summary>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>When the queue overflows, a write that has taken longer than this already ends the connection.</summary>
    public TimeSpan OverflowGrace { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The first pause after a failed attempt; it doubles up to <see cref="MaxBackoff"/>. Each is shortened by a random
    /// part of up to a half.
    /// </summary>
    public TimeSpan MinBackoff { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The longest pause between attempts. For a minute after a loss, the network is tried every 100 ms.</summary>
    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>On a link: slows its attempts beyond <see cref="MaxBackoff"/>. All links to one peer share it.</summary>
    public DialRestraint? Restraint { get; init; }

    /// <summary>The most connections of a listener whose hello is still to come; more are closed at once.</summary>
    public int MaxPendingHellos { get; init; } = 256;

    /// <summary>On a listener: raises <see cref="MaxPendingHellos"/> to what its known peers may open at once.</summary>
    public Func<int>? ExpectedHellos { get; init; }

    /// <summary>
    /// On a listener: this loop reads all connections, and none has a thread, whatever the other options ask for. Handshakes run
    /// on the pool. Dispose the loop after the listener.
    /// </summary>
    public Polling.SocketLoop? Loop { get; init; }

    /// <summary>
    /// On a listener: connections that stay silent can't shut out or slow down others. Beyond <see cref="MaxPendingHellos"/> the
    /// oldest one of the host with the most is closed, instead of the new one. Each has a thread until its hello is answered, and
    /// only then takes one of <see cref="ReaderThreads"/>.
    /// </summary>
    public bool EvictsPendingHellos { get; init; }

    /// <summary>
    /// On a listener: so many connections are read on a thread of their own, those beyond on the pool. It spares each arriving frame
    /// a change of threads, and keeps it apart from whatever else keeps the pool busy.
    /// </summary>
    public int ReaderThreads { get; init; }

    /// <summary>On a listener: the <see cref="ReaderThreads"/> use <see cref="BriefPolling"/>, trading processor time for latency.</summary>
    public bool PollsBriefly { get; init; }

    /// <summary>
    /// On a listener: reader threads and the loop have TCP acknowledge several small frames at once. A connection carries no
    /// answers that could take the acknowledgement along, so this nearly halves the packets. After a loss, a sender may wait
    /// 40 ms for it.
    /// </summary>
    public bool DefersAcks { get; init; }

    /// <summary>
    /// The thread pool is an application's, and may be blocked. The framework's sockets complete on it, so a thread of its own
    /// accepts connections, and while the pool is behind, threads block to connect and to greet.
    /// </summary>
    public bool SharesPool { get; init; }

    /// <summary>
    /// Frames that a thread of the pool sends wait until everybody who is ready to run in the pool has had the chance to add some: fewer and longer writes.
    /// What is sent by <see cref="OutboundLink.Flush"/> does not wait.
    /// </summary>
    public bool GathersFrames { get; init; }

    /// <summary>
    /// On a listener: the memory of a frame is the receiver's only until <see cref="ILinkReceiver.Received"/> returns. Small frames then need neither memory of
    /// their own nor a copy.
    /// </summary>
    public bool LendsFrames { get; init; }

    /// <summary>Encrypts and authenticates; null for plain TCP.</summary>
    public StreamUpgrade? Upgrade { get; init; }

    /// <summary>
    /// On a listener: it also takes dialers whose hello asks for TLS (<see cref="Security.LinkKey.PinnedTo"/>), and answers
    /// <see cref="LinkProbe"/>. <see cref="Admission"/> has to decide by <see cref="LinkPeer.Key"/>, also about plain dialers.
    /// </summary>
    public Security.LinkKey? Key { get; init; }

    /// <summary>On a listener: awaited before <see cref="Admission"/> is asked, under the hello's deadline.</summary>
    public Func<LinkPeer, CancellationToken, Task>? BeforeAdmission { get; init; }

    /// <summary>Says at each connect which history this end goes by; null: what <see cref="Identity"/> says.</summary>
    public Func<ulong>? History { get; init; }

    /// <summary>On a listener: admits peers; null admits all whose hello fits.</summary>
    public LinkAdmission? Admission { get; init; }
}
