using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Cluster.Benchmarks.Locks.Others;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>
/// Redlock on new names. It asks all three servers at once, and each unlock shares a write with the next SET. It has the lock
/// when the two that it asked first have answered, which needs no poll. The third answer is read a round later.
/// </summary>
internal sealed class RedlockClient : ILockClient
{
    private const int Digits = 9;

    // A plain DEL could remove the lock of another client, who has got the key after it expired.
    private const string Unlock = "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) end return 0";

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
        string script = "";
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
            script = LoadUnlock(_servers[^1]);
        }

        _request =
        [
            .. RedisLocks.Command("EVALSHA", script, "1", key, name),
            .. RedisLocks.Command("SET", key, name, "NX", "PX", "30000"),
        ];
        _deletedAt = Array.IndexOf(_request, (byte)'#');
        _setAt = Array.IndexOf(_request, (byte)'#', _deletedAt + Digits);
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

    // Returns the script's hash, of 40 digits.
    private static string LoadUnlock(SslStream server)
    {
        server.Write(RedisLocks.Command("SCRIPT", "LOAD", Unlock));
        byte[] answer = new byte["$40\r\n\r\n".Length + 40];
        server.ReadExactly(answer);
        return Encoding.ASCII.GetString(answer, "$40\r\n".Length, 40);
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
