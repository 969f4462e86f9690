using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Cluster.Benchmarks.Locks.Others;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>
/// Redlock on new names. It asks all three servers at once, and each DEL shares a write with the next SET. It has the lock when
/// the two that it asked first have answered, which needs no poll. The third answer is read a round later.
/// </summary>
internal sealed class RedlockClient : ILockClient
{
    private const int Digits = 9;

    private readonly List<SslStream> _servers = [];
    private readonly byte[] _request;
    private readonly int _deletedAt;
    private readonly int _setAt;
    private long _taken;

    /// <param name="address">The SHA-256 of the servers' certificate and their ports on loopback, with commas between.</param>
    /// <param name="name">What its keys begin with.</param>
    public RedlockClient(string address, string name)
    {
        string key = $"{name}-{new string('#', Digits)}";
        _request = [.. RedisLocks.Command("DEL", key), .. RedisLocks.Command("SET", key, "1", "NX", "PX", "30000")];
        _deletedAt = Array.IndexOf(_request, (byte)'#');
        _setAt = Array.IndexOf(_request, (byte)'#', _deletedAt + Digits);
        string[] parts = address.Split(',');
        foreach (string port in parts.Skip(1))
        {
            Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            socket.Connect(IPAddress.Loopback, int.Parse(port, CultureInfo.InvariantCulture));
            _servers.Add(new SslStream(
                new NetworkStream(socket, ownsSocket: true),
                leaveInnerStreamOpen: false,
                (_, certificate, _, _) => certificate?.GetCertHashString(HashAlgorithmName.SHA256) == parts[0]));
            _servers[^1].AuthenticateAsClient("localhost");
        }
    }

    public ValueTask UseAsync()
    {
        _request.AsSpan(_setAt, Digits).CopyTo(_request.AsSpan(_deletedAt));
        _ = (++_taken).TryFormat(_request.AsSpan(_setAt, Digits), out _, "D9", CultureInfo.InvariantCulture);
        foreach (SslStream server in _servers)
        {
            server.Write(_request);
        }

        ReadGrant(_servers[0]);
        ReadGrant(_servers[1]);
        if (_taken > 1)
        {
            ReadGrant(_servers[2]);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        _servers.ForEach(server => server.Dispose());
        return ValueTask.CompletedTask;
    }

    private static void ReadGrant(SslStream server)
    {
        Span<byte> answer = stackalloc byte[":1\r\n+OK\r\n".Length];
        server.ReadExactly(answer);
        if (!answer.EndsWith("+OK\r\n"u8))
        {
            throw new IOException($"Redis answered '{Encoding.ASCII.GetString(answer).Trim()}'");
        }
    }
}
