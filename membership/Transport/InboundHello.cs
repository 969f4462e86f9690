using System.Net;
using System.Net.Sockets;
using Cluster.Transport.Security;

namespace Cluster.Transport;

/// <summary>The start of an accepted connection: upgrades its stream, and reads and answers hellos.</summary>
internal sealed class InboundHello(LinkStream link, LinkOptions options)
{
    // RFC 8446 section 6: a fatal alert, protocol_version, in a record of TLS 1.2's version.
    private static readonly byte[] s_noTlsHere = [0x15, 3, 3, 0, 2, 2, 70];

    private readonly LinkStream _link = link;
    private Func<uint, string?>? _disproof;

    /// <summary>The outermost stream so far, which the caller has to close.</summary>
    public Stream Stream { get; private set; } = link;

    /// <summary>Frames over <see cref="Stream"/>, once <see cref="ReadAsync"/> has returned.</summary>
    public FrameConnection Connection { get; private set; } = null!;

    /// <summary>The fingerprint of the <see cref="LinkKey"/> that the dialer has proven to hold; null without one.</summary>
    public string? Key { get; private set; }

    /// <summary>The certificate that the dialer has shown; null without one.</summary>
    public CertificateIdentity? Certificate { get; private set; }

    /// <summary>Whether the connection ended before its first byte, or was a probe that needs no answer.</summary>
    public bool IsPortCheck { get; private set; }

    /// <summary>Reads up to the hello that frames are to follow, and leaves that one unanswered.</summary>
    /// <returns>Null for a probe, which was answered.</returns>
    /// <exception cref="IOException">No such hello came.</exception>
    public async ValueTask<LinkHello?> ReadAsync(EndPoint? remote, CancellationToken deadline)
    {
        await WaitForFirstByteAsync(deadline).ConfigureAwait(false);
        await UpgradeAsync(remote, deadline).ConfigureAwait(false);
        LinkHello hello = await NextAsync(allowsAnyKind: options.Key is not null, deadline).ConfigureAwait(false);
        if (hello.Kind == HelloKind.Frames)
        {
            return hello;
        }

        string? refusal = Mismatch(hello);
        await AnswerAsync(refusal, deadline).ConfigureAwait(false);
        if (refusal is not null)
        {
            throw new LinkRefusedException($"node {hello.Sender.Node}: {refusal}");
        }

        if (hello.Kind == HelloKind.Probe)
        {
            return null;
        }

        // Nothing that came in clear counts, including bytes that were read ahead: they stay in the former connection.
        (Stream, Key) = await options.Key!.AcceptAsync(Stream, deadline).ConfigureAwait(false);
        return await NextAsync(allowsAnyKind: false, deadline).ConfigureAwait(false);
    }

    /// <summary>Why the hello fits neither this listener nor what the upgrade has proven; null when it fits.</summary>
    public string? Mismatch(LinkHello hello) => _disproof?.Invoke(hello.Sender.Node) ?? hello.Mismatch(options.Identity);

    /// <summary>Answers the last hello; null accepts it.</summary>
    public ValueTask AnswerAsync(string? refusal, CancellationToken deadline)
    {
        Connection.Buffer(new LinkAnswer(options.Identity.Session, refusal).Encode());
        return Connection.FlushAsync(deadline);
    }

    private async ValueTask WaitForFirstByteAsync(CancellationToken deadline)
    {
        byte[] start = new byte[LinkProbe.StartBytes];
        int count;
        try
        {
            count = await _link.PeekAsync(start, deadline).ConfigureAwait(false);
        }
        catch (Exception e) when (e.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionReset })
        {
            // Load balancers end their checks with a reset.
            count = 0;
        }

        if (count == 0 || (options.Key is null && LinkProbe.IsStart(start.AsSpan(0, count))))
        {
            IsPortCheck = true;
            throw new IOException(RefusalReasons.NothingSent);
        }
    }

    private async ValueTask UpgradeAsync(EndPoint? remote, CancellationToken deadline)
    {
        if (options.Upgrade is { } upgrade)
        {
            var context = new LinkUpgradeContext(IsDialer: false, remote, RemoteNode: null);
            UpgradedStream upgraded = await upgrade(_link, context, deadline).ConfigureAwait(false);
            (Stream, _disproof, Certificate) = (upgraded.Stream, upgraded.Disproof, upgraded.Certificate);
        }
        else if (options.Key is null && await PeerTls.SpeaksTlsAsync(_link, deadline).ConfigureAwait(false))
        {
            await _link.WriteAsync(s_noTlsHere, deadline).ConfigureAwait(false);
            throw new IOException(
                "the other end speaks TLS, and this node's links are plain: configure peerTls with certificates on every node");
        }
    }

    private async ValueTask<LinkHello> NextAsync(bool allowsAnyKind, CancellationToken deadline)
    {
        Connection = new FrameConnection(Stream, LinkHello.MaxBytes);
        ReadOnlyMemory<byte> bytes = await Connection.ReadAsync(deadline).ConfigureAwait(false)
            ?? throw new IOException("the other end closed the connection after the TLS handshake; see its log");
        if (LinkHello.TryDecode(bytes.Span) is { } hello && (allowsAnyKind || hello.Kind == HelloKind.Frames))
        {
            return hello;
        }

        // A dialer that refuses this node sends its reason in place of a hello.
        throw new FrameException(LinkAnswer.TryDecode(bytes.Span) is { Refusal: { } reason }
            ? $"the other end refused this node: {reason}"
            : "the connection did not begin with this protocol's handshake");
    }
}
