using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Others;

/// <summary>
/// Redis without persistence: <c>SET key value NX PX</c>, and <c>DEL</c>, which is less than a lock needs that may have run out, and so the fastest that can be.
/// </summary>
internal sealed class RedisLocks : ILockService
{
    private readonly ServerProcess _server;
    private readonly int _port;

    private RedisLocks(ServerProcess server, int port, string name)
    {
        _server = server;
        _port = port;
        Name = name;
    }

    public string Name { get; }

    /// <summary>Where it listens besides its port.</summary>
    public required string UnixSocket { get; init; }

    /// <summary>Null when it is not installed.</summary>
    public static async Task<ILockService?> StartAsync(string folder)
    {
        if (Programs.Find("redis-server") is not { } program)
        {
            return null;
        }

        ProcessResult version = await ProcessRunner.RunAsync(program, ["--version"], TimeSpan.FromSeconds(10));
        string number = version.Output.Split(' ').FirstOrDefault(word => word.StartsWith("v=", StringComparison.Ordinal))?[2..] ?? "";
        int port = FreePorts.Take();
        string socket = Path.Combine(folder, "redis.sock");
        ServerProcess server = await ServerProcess.StartAsync(
            port, program, "--port", $"{port}", "--bind", "127.0.0.1", "--dir", folder, "--save", "", "--appendonly", "no",
            "--unixsocket", socket);
        return new RedisLocks(server, port, $"Redis {number}") { UnixSocket = socket };
    }

    // The Redis serialization protocol: an array of strings, each with its length.
    public static byte[] Command(params string[] words) =>
        Encoding.ASCII.GetBytes($"*{words.Length}\r\n" + string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n")));

    public async Task<ILockClient> ConnectAsync(int number)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, _port));
        return new Client(socket, $"lock-{number}");
    }

    public ValueTask DisposeAsync()
    {
        _server.Dispose();
        return ValueTask.CompletedTask;
    }

    private sealed class Client(Socket socket, string key) : ILockClient
    {
        private readonly byte[] _set = Command("SET", key, "1", "NX", "PX", "30000");
        private readonly byte[] _delete = Command("DEL", key);
        private readonly byte[] _answer = new byte[64];

        public async ValueTask UseAsync()
        {
            await AskAsync(_set, "+OK\r\n");
            await AskAsync(_delete, ":1\r\n");
        }

        public ValueTask DisposeAsync()
        {
            socket.Dispose();
            return ValueTask.CompletedTask;
        }

        private async ValueTask AskAsync(byte[] command, string expected)
        {
            await socket.SendAsync(command);
            int have = 0;
            while (have == 0 || _answer[have - 1] != '\n')
            {
                int read = await socket.ReceiveAsync(_answer.AsMemory(have));
                have += read > 0 ? read : throw new IOException("Redis closed the connection");
            }

            string answer = Encoding.ASCII.GetString(_answer, 0, have);
            if (answer != expected)
            {
                throw new IOException($"Redis answered '{answer.Trim()}' for '{expected.Trim()}'");
            }
        }
    }
}
