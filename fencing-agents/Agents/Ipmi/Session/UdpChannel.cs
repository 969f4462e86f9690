using System.Net;
using System.Net.Sockets;

namespace Cluster.Fencing.Ipmi.Session;

/// <summary>
/// Packets to one BMC and back: sends, waits for an answer that the caller recognises, sends again. A socket of its own for each
/// session keeps packets of earlier sessions out.
/// </summary>
internal sealed class UdpChannel : IDisposable
{
    private const int LargestPacket = 2048;
    private const int RefusalsUntilUnreachable = 3;
    private const string CheckPath = "Check address, port, network, and that IPMI over LAN is switched on.";
    private static readonly TimeSpan LongestRetransmit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxLinger = TimeSpan.FromSeconds(15);

    private readonly Socket _socket;
    private readonly IpmiOptions _options;
    private readonly Deadline _deadline;
    private readonly byte[] _buffer = new byte[LargestPacket];
    private HalfOpenSessions? _halfOpen;
    private int _refusals;
    private bool _isUnreachable;

    private UdpChannel(Socket socket, IpmiOptions options, Deadline deadline)
    {
        _socket = socket;
        _options = options;
        _deadline = deadline;
    }

    /// <summary>Whether any packet came from the BMC.</summary>
    public bool WasHeard { get; private set; }

    /// <summary>How long this BMC may be expected to take; a command is not repeated sooner.</summary>
    public TimeSpan Pace { get; set; }

    /// <summary>How long the first sending of a command waits.</summary>
    public TimeSpan Interval => Pace > _options.Retransmit ? Pace : _options.Retransmit;

    /// <exception cref="IpmiException">There is no route to the address.</exception>
    public static UdpChannel Open(IPAddress address, IpmiOptions options, Deadline deadline)
    {
        Socket? socket = null;
        try
        {
            // Connected: the kernel lets only this BMC's packets in, and reports refusals.
            socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(new IPEndPoint(address, options.Port));
            return new UdpChannel(socket, options, deadline);
        }
        catch (SocketException error)
        {
            socket?.Dispose();
            throw NoWay(options, error);
        }
    }

    /// <summary>Passes packets that nothing waits for to <paramref name="halfOpen"/>, also for a while after disposal.</summary>
    public void Watch(HalfOpenSessions halfOpen) => _halfOpen = halfOpen;

    /// <summary>Sends a packet and waits for no answer.</summary>
    public void Post(byte[] packet)
    {
        try
        {
            _socket.Send(packet);
        }
        catch (SocketException)
        {
            // Nobody counts on a posted packet.
        }
    }

    /// <summary>
    /// Sends until <paramref name="recognise"/> accepts an answer. <paramref name="makePacket"/> is called for each sending, so that
    /// no two carry the same number. Null after <paramref name="tries"/> sendings without an answer.
    /// </summary>
    /// <exception cref="IpmiException">The deadline passed, or the BMC cannot be reached.</exception>
    public async Task<T?> ExchangeAsync<T>(
        Func<byte[]> makePacket, Func<byte[], T?> recognise, int tries, CancellationToken cancellation)
        where T : class
    {
        var interval = Interval;
        for (var sent = 0; sent < tries; sent++)
        {
            if (await TryAsync(makePacket(), recognise, interval, cancellation).ConfigureAwait(false) is { } answer)
            {
                return answer;
            }

            interval = TimeSpan.FromTicks(Math.Min(interval.Ticks * 2, Math.Max(LongestRetransmit.Ticks, Pace.Ticks)));
        }

        return null;
    }

    /// <summary>Sends a packet, if there is one, and waits for an answer that <paramref name="recognise"/> accepts.</summary>
    /// <exception cref="IpmiException">The deadline has passed, or the BMC cannot be reached.</exception>
    public async Task<T?> TryAsync<T>(byte[]? packet, Func<byte[], T?> recognise, TimeSpan wait, CancellationToken cancellation)
        where T : class
    {
        if (_deadline.Passed)
        {
            throw Silence(Recovery.None);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeSpan.FromMilliseconds(Math.Ceiling(_deadline.AtMost(wait).TotalMilliseconds)));
        try
        {
            if (packet is not null)
            {
                await _socket.SendAsync(packet, SocketFlags.None, cancellation).ConfigureAwait(false);
            }

            while (true)
            {
                var received = await ReceiveAsync(limit.Token).ConfigureAwait(false);
                if (recognise(received) is { } answer)
                {
                    return answer;
                }

                _halfOpen?.ReleaseLate(received);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
        catch (SocketException error)
        {
            if (error.SocketErrorCode != SocketError.ConnectionRefused || (!WasHeard && ++_refusals >= RefusalsUntilUnreachable))
            {
                _isUnreachable = true;
                throw NoWay(_options, error);
            }

            await Task.Delay(_deadline.AtMost(PauseAfterRefusal), cancellation).ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>The error for a BMC that does not answer, or no longer does.</summary>
    public IpmiException Silence(Recovery recovery) => new(
        WasHeard ? FenceFailure.TimedOut : FenceFailure.Unreachable,
        recovery,
        WasHeard
            ? $"{_options.Bmc} stopped answering before the deadline. Check its load and the network."
            : $"{_options.Bmc} does not answer. {CheckPath}")
    {
        IsOutOfTime = _deadline.Passed,
    };

    /// <summary>Returns at once. The socket stays open in the background while the BMC may still grant a session.</summary>
    public void Dispose()
    {
        var halfOpen = _halfOpen;
        _halfOpen = null;
        if (halfOpen is { Pending: > 0 } && !_isUnreachable)
        {
            _ = LingerAsync(halfOpen);
        }
        else
        {
            _socket.Dispose();
        }
    }

    private async Task LingerAsync(HalfOpenSessions halfOpen)
    {
        using var limit = new CancellationTokenSource(MaxLinger);
        try
        {
            while (halfOpen.Pending > 0)
            {
                halfOpen.ReleaseLate(await ReceiveAsync(limit.Token).ConfigureAwait(false));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The request was lost, or the BMC's own timeout ends the session.
        }
        finally
        {
            _socket.Dispose();
        }
    }

    private async Task<byte[]> ReceiveAsync(CancellationToken cancellation)
    {
        var length = await _socket.ReceiveAsync(_buffer, SocketFlags.None, cancellation).ConfigureAwait(false);
        WasHeard = true;
        return _buffer[..length];
    }

    private static IpmiException NoWay(IpmiOptions options, SocketException error) => new(
        FenceFailure.Unreachable, Recovery.None, $"{options.Bmc} cannot be reached: {error.Message}. {CheckPath}");
}
