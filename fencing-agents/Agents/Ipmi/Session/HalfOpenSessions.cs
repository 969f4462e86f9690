using System.Diagnostics;
using System.Security.Cryptography;
using Cluster.Fencing.Ipmi.Rmcp;

namespace Cluster.Fencing.Ipmi.Session;

/// <summary>
/// The Open Session requests of one socket that have no answer yet. Each may take one of the BMC's few session slots for a
/// minute, so a session that is granted late, or not used, is given back.
/// </summary>
internal sealed class HalfOpenSessions(UdpChannel channel, IpmiOptions options)
{
    // No request has this tag, so an answer to a release is never taken for another one.
    private const byte ReleaseTag = 0xFF;
    private const byte HighestRole = 0;

    private readonly List<Request> _pending = [];
    private byte _tag;

    /// <summary>How many requests have no answer yet.</summary>
    public int Pending => _pending.Count;

    /// <summary>The BMC's number of the session that is in use; a BMC may answer two requests with the same one.</summary>
    public uint InUse { get; set; }

    /// <summary>A tag for a set-up message. Never 0, which some BMCs write into every answer.</summary>
    public byte NextTag() => _tag = (byte)((_tag % (ReleaseTag - 1)) + 1);

    /// <summary>The packet that makes an offer. It must be sent once, at once.</summary>
    public byte[] Ask(Offer offer)
    {
        var consoleSession = (uint)RandomNumberGenerator.GetInt32(1, int.MaxValue);
        var request = new Request(offer, NextTag(), consoleSession, Stopwatch.GetTimestamp());
        _pending.Add(request);
        var role = offer.AsksHighestRole ? HighestRole : options.Privilege;
        return SetupPacket.Encode(
            PayloadType.OpenSessionRequest, SetupMessages.OpenSession(request.Tag, role, request.ConsoleSession, offer.Suite));
    }

    /// <summary>The answer in a packet, once for each request; null for any other packet.</summary>
    public OfferAnswer? Take(byte[] packet)
    {
        if (!SetupPacket.TryDecode(packet, PayloadType.OpenSessionResponse, out var payload)
            || SetupReply.Decode(payload) is not { } reply
            || _pending.FindLast(each => reply.Answers(each.Tag, each.ConsoleSession)) is not { } request)
        {
            return null;
        }

        _pending.Remove(request);
        return new OfferAnswer(request.Offer, request.ConsoleSession, reply, Stopwatch.GetElapsedTime(request.SentAt));
    }

    /// <summary>Gives back the session in a packet that nothing waits for any more.</summary>
    public void ReleaseLate(byte[] packet)
    {
        if (Take(packet)?.Reply.BmcSession is { } session && session != InUse)
        {
            Release(session, RmcpStatus.NoResources);
        }
    }

    /// <summary>Ends a half-open session: RAKP 3 with an error status makes the BMC drop it (IPMI 2.0, section 13.22).</summary>
    public void Release(uint bmcSession, byte status) =>
        channel.Post(SetupPacket.Encode(PayloadType.Rakp3, SetupMessages.Rakp3(ReleaseTag, status, bmcSession, [])));

    private sealed record Request(Offer Offer, byte Tag, uint ConsoleSession, long SentAt);
}
