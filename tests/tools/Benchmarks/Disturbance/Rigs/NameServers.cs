using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Two name servers on the loopback of each node's namespace. A name spells its address.</summary>
internal sealed class NameServers : IDisposable
{
    private const int HeaderBytes = 12;
    private static readonly string[] s_addresses = ["127.0.0.1", "127.0.0.2"];

    private readonly List<UdpClient> _servers = [];
    private volatile bool _isFirstSilent;

    public NameServers(NamespaceNetwork network, string folder)
    {
        string file = Path.Combine(folder, "resolv.conf");
        File.WriteAllLines(file, s_addresses.Select(address => $"nameserver {address}"));
        CommandPrefix = $"""unshare -m sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' '{file}'""";
        for (int node = 1; node <= network.Nodes; node++)
        {
            foreach (string address in s_addresses)
            {
                _servers.Add(network.Node(node).Enter(() => new UdpClient(new IPEndPoint(IPAddress.Parse(address), 53))));
                _ = ServeAsync(_servers[^1], isFirst: address == s_addresses[0]);
            }
        }
    }

    /// <summary>Put before a shell command, it makes that command use these servers.</summary>
    public string CommandPrefix { get; }

    public static string NameOf(string address) => $"h{address.Replace('.', '-')}.bench.test";

    public void SilenceFirst() => _isFirstSilent = true;

    public void Dispose() => _servers.ForEach(server => server.Dispose());

    /// <summary>An A record if one is asked for, else an empty answer (RFC 1035, 4.1).</summary>
    private static byte[] Answer(byte[] query)
    {
        byte[] question = query[HeaderBytes..(Array.IndexOf(query, (byte)0, HeaderBytes) + 5)];
        string label = Encoding.ASCII.GetString(question, 1, question[0]).TrimStart('h');
        byte[] record = question is [.., 0, 1, 0, 1] && IPAddress.TryParse(label.Replace('-', '.'), out IPAddress? address)
            ? [0xC0, HeaderBytes, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, .. address.GetAddressBytes()]
            : [];
        return [query[0], query[1], 0x81, 0x80, 0, 1, 0, (byte)Math.Sign(record.Length), 0, 0, 0, 0, .. question, .. record];
    }

    private async Task ServeAsync(UdpClient server, bool isFirst)
    {
        try
        {
            while (true)
            {
                UdpReceiveResult query = await server.ReceiveAsync();
                if (!(isFirst && _isFirstSilent))
                {
                    await server.SendAsync(Answer(query.Buffer), query.RemoteEndPoint);
                }
            }
        }
        catch (Exception closed) when (closed is ObjectDisposedException or SocketException)
        {
            // Disposed.
        }
    }
}
