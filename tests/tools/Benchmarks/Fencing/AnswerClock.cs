using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Benchmarks.Fencing;

/// <summary>
/// Stands between tools and a BMC, hands each packet on and its answer back. Adds up how long the BMC takes to answer, which no tool can save, and notes when a first packet
/// came. On a thread of its own, so that no other work of this process is counted.
/// </summary>
internal sealed class AnswerClock : IDisposable
{
    private const int LargestPacket = 2048;
    private const int PatienceMs = 1000;

    private readonly Socket _tool = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Socket _bmc = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = PatienceMs };
    private readonly Thread _thread;
    private long _ticks;
    private long _first;

    public AnswerClock(int bmcPort)
    {
        _tool.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _bmc.Connect(IPAddress.Loopback, bmcPort);
        _thread = new Thread(Run) { IsBackground = true, Name = "answer clock" };
        _thread.Start();
    }

    /// <summary>The port that a tool takes for the BMC's.</summary>
    public int Port => ((IPEndPoint)_tool.LocalEndPoint!).Port;

    /// <summary>Milliseconds that the BMC has taken since this was asked last.</summary>
    public double TakeMs() => Stopwatch.GetElapsedTime(0, Interlocked.Exchange(ref _ticks, 0)).TotalMilliseconds;

    /// <summary>When the first packet came since the last <see cref="Begin"/>, as a timestamp; null when none has.</summary>
    public long? FirstArrival => Interlocked.Read(ref _first) is var first and not 0 ? first : null;

    /// <summary>Waits for a first packet anew.</summary>
    /// <returns>Now.</returns>
    public long Begin()
    {
        Interlocked.Exchange(ref _first, 0);
        return Stopwatch.GetTimestamp();
    }

    public void Dispose()
    {
        _tool.Dispose();
        _bmc.Dispose();
        _thread.Join();
    }

    private void Run()
    {
        byte[] packet = new byte[LargestPacket];
        EndPoint tool = new IPEndPoint(IPAddress.Any, 0);
        while (true)
        {
            try
            {
                int length = _tool.ReceiveFrom(packet, ref tool);
                long asked = Stopwatch.GetTimestamp();
                Interlocked.CompareExchange(ref _first, asked, 0);
                _bmc.Send(packet.AsSpan(0, length));
                length = _bmc.Receive(packet);
                Interlocked.Add(ref _ticks, Stopwatch.GetTimestamp() - asked);
                _tool.SendTo(packet, 0, length, SocketFlags.None, tool);
            }
            catch (SocketException error) when (error.SocketErrorCode is SocketError.TimedOut or SocketError.WouldBlock)
            {
                // A packet that the BMC leaves without an answer.
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                return; // the sockets were closed
            }
        }
    }
}
