using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Services;

/// <summary>An answer from the floating address, with the state of the first holder's power switch when it arrived.</summary>
internal sealed record AddressAnswer(int Asker, int Node, long At, bool HolderWasOff);

/// <summary>
/// Sends a datagram to the floating address every 10 ms, which a node that has the address answers with its number. The client
/// uses ordinary ARP, so it reaches one node at most. The witness sends Ethernet broadcasts, so it reaches all.
/// </summary>
internal sealed class AddressProbe : IDisposable
{
    public const int Client = ServiceRig.Nodes + 1;
    public const int Witness = Client + 1;

    private const int Port = 7500;
    private const int PeriodMs = 10;
    private const int TimeoutMs = 100;

    private readonly ConcurrentQueue<AddressAnswer> _answers = [];
    private readonly List<Socket> _sockets = [];
    private readonly List<Thread> _threads = [];
    private readonly int _holder;
    private volatile bool _isStopped;

    public AddressProbe(NamespaceNetwork network, int holder, Func<bool> isHolderOff)
    {
        _holder = holder;
        network.Node(Witness).Ip($"neigh replace {ServiceRig.Address} lladdr ff:ff:ff:ff:ff:ff dev c0 nud permanent");
        foreach (int node in Enumerable.Range(1, ServiceRig.Nodes))
        {
            Socket socket = Open(network.Node(node));
            byte[] number = [(byte)node];
            Repeat(() =>
            {
                EndPoint from = new IPEndPoint(IPAddress.Any, 0);
                socket.ReceiveFrom(new byte[1], ref from);
                socket.SendTo(number, from);
            });
        }

        IPEndPoint address = new(IPAddress.Parse(ServiceRig.Address), Port);
        foreach (int asker in new[] { Client, Witness })
        {
            Socket socket = Open(network.Node(asker));
            byte[] answer = new byte[1];
            Repeat(() =>
            {
                Thread.Sleep(PeriodMs);
                socket.SendTo(new byte[1], address);
            });
            Repeat(() =>
            {
                socket.Receive(answer);
                _answers.Enqueue(new AddressAnswer(asker, answer[0], Stopwatch.GetTimestamp(), isHolderOff()));
            });
        }
    }

    public bool AllHeardHolder => AllHeard(node => node == _holder);

    public bool AllHeardSuccessor => AllHeard(node => node != _holder);

    /// <summary>The client's first answer from another node.</summary>
    public AddressAnswer? Takeover => _answers.FirstOrDefault(each => each.Asker == Client && each.Node != _holder);

    /// <summary>Whether the witness heard only the holder, and from then on only one other node.</summary>
    public bool WasExclusive => _answers.Where(each => each.Asker == Witness).Select(each => each.Node)
        .SkipWhile(node => node == _holder).Distinct().Count() == 1;

    /// <summary>How often the node that answers the client has changed.</summary>
    public int Moves()
    {
        int[] nodes = [.. _answers.Where(each => each.Asker == Client).Select(each => each.Node)];
        return nodes.Zip(nodes.Skip(1)).Count(pair => pair.First != pair.Second);
    }

    public bool HasAnsweredSince(long timestamp) => _answers.Any(each => each.Asker == Client && each.At > timestamp);

    public void Dispose()
    {
        _isStopped = true;
        _threads.ForEach(thread => thread.Join());
        _sockets.ForEach(socket => socket.Dispose());
    }

    private bool AllHeard(Func<int, bool> from) =>
        _answers.Where(each => from(each.Node)).DistinctBy(each => each.Asker).Count() == 2;

    private Socket Open(NetworkNamespace inside)
    {
        Socket socket = inside.Enter(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        _sockets.Add(socket);
        socket.ReceiveTimeout = TimeoutMs;
        socket.SendTimeout = TimeoutMs;
        socket.Bind(new IPEndPoint(IPAddress.Any, Port));
        return socket;
    }

    /// <summary>Each loop has a thread of its own, so that a busy thread pool delays no timestamp.</summary>
    private void Repeat(Action step)
    {
        Thread thread = new(() =>
        {
            while (!_isStopped)
            {
                try
                {
                    step();
                }
                catch (SocketException)
                {
                    // Nothing came, or the link is down.
                }
            }
        })
        { IsBackground = true };
        _threads.Add(thread);
        thread.Start();
    }
}
