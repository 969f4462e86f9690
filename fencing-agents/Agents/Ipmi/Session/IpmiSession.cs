using System.Security.Cryptography;
using Cluster.Fencing.Ipmi.Commands;
using Cluster.Fencing.Ipmi.Rmcp;

namespace Cluster.Fencing.Ipmi.Session;

/// <summary>An open session: one command at a time, each matched with its own answer.</summary>
internal sealed class IpmiSession(
    UdpChannel channel,
    SessionCipher cipher,
    IpmiOptions options,
    uint consoleSession,
    uint bmcSession,
    byte[] systemGuid,
    CipherSuite suite) : IDisposable
{
    private const int Tries = 4;
    private const int VectorLength = 16;

    private readonly SequenceWindow _received = new();
    private uint _sent;
    private byte _request;

    /// <summary>The system's GUID as the BMC told it in the session set-up, covered by its proof there; zeros when it told none.</summary>
    public byte[] SystemGuid => systemGuid;

    public CipherSuite Suite => suite;

    /// <summary>Whether the session has been raised to the configured privilege level; it begins as "user".</summary>
    public bool IsRaised { get; set; }

    /// <summary>Sends a command and returns the BMC's answer, whatever its completion code.</summary>
    /// <exception cref="IpmiException">No answer: the BMC dropped the session, or the deadline passed.</exception>
    public async Task<IpmiResponse> SendAsync(IpmiRequest request, CancellationToken cancellation) =>
        await ExchangeAsync(request, Tries, cancellation).ConfigureAwait(false)
        ?? throw new IpmiException(FenceFailure.TimedOut, Recovery.Reconnect,
            $"{options.Bmc} did not answer '{request.Name}'. Check its load and the network.");

    /// <summary>
    /// Tells the BMC that the session is over, and does not wait for its answer: nothing hangs on that, and the outcome of the action would wait with it. Sessions also
    /// end by themselves.
    /// </summary>
    public void Close()
    {
        _request = NextRequest();
        channel.Post(Seal(IpmiMessage.Encode(CloseSession.Request(bmcSession), _request)));
    }

    public void Dispose() => channel.Dispose();

    private Task<IpmiResponse?> ExchangeAsync(IpmiRequest request, int tries, CancellationToken cancellation)
    {
        // One number for the command and all its repeats, another one for the next command: an answer that comes late fits nothing.
        _request = NextRequest();
        var message = IpmiMessage.Encode(request, _request);
        return channel.ExchangeAsync(
            () => Seal(message),
            packet => Recognise(packet, request),
            tries,
            cancellation);
    }

    private byte NextRequest() => (byte)((_request + 1) & IpmiMessage.SequenceMask);

    private byte[] Seal(byte[] message) =>
        cipher.Seal(bmcSession, ++_sent, message, RandomNumberGenerator.GetBytes(VectorLength));

    private IpmiResponse? Recognise(byte[] packet, IpmiRequest request)
    {
        if (cipher.Open(consoleSession, packet, out var number) is not { } message || !_received.Accept(number))
        {
            return null;
        }

        // The packet's HMAC has vouched for every byte, and some Supermicro BMCs get the message's checksums wrong.
        return IpmiMessage.Decode(message, checksums: false) is { } response && response.Answers(request, _request) ? response : null;
    }
}
