using System.Globalization;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using Cluster.Benchmarks.Locks.Others;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Npgsql;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>
/// Clients on Unix sockets. Those of Redis and PostgreSQL block, which is the fastest way for a process that does nothing else.
/// </summary>
internal static class SocketClients
{
    public static async Task<ILockClient> ConnectAsync(ClientKind kind, string address, long key)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"lock-{key}");
        return kind switch
        {
            ClientKind.Lockd or ClientKind.LockdNewNames => new OfLockd(
                await LockdClient.ConnectAsync(address, LocalCluster.UserSpaceSpace), name, kind == ClientKind.LockdNewNames),
            ClientKind.Postgres => new OfPostgres(address, key),
            ClientKind.Redlock => new RedlockClient(address, name),
            _ => new OfRedis(address, name, kind),
        };
    }

    private sealed class OfLockd(LockdClient client, string name, bool takesNewNames) : ILockClient
    {
        private long _taken;

        // Pooled, or only this client would pay an allocation for the harness.
        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        public async ValueTask UseAsync()
        {
            string resource = takesNewNames ? string.Create(CultureInfo.InvariantCulture, $"{name}-{++_taken}") : name;
            HeldLock held = await client.LockAsync(resource, LockMode.EX);
            await held.UnlockAsync();
        }

        public ValueTask DisposeAsync() => client.DisposeAsync();
    }

    // As hiredis at its best: prepared bytes, one write and one read a command, no allocation.
    private sealed class OfRedis : ILockClient
    {
        private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        private readonly byte[] _answer = new byte[64];
        private readonly byte[] _set;
        private readonly byte[] _delete;
        private readonly bool _awaitsDelete;
        private readonly Memory<byte> _numberInSet;
        private readonly Memory<byte> _numberInDelete;
        private bool _isDeleteUnread;
        private long _taken;

        public OfRedis(string path, string key, ClientKind kind)
        {
            const string Number = "#########";
            bool takesNewNames = kind is ClientKind.RedisNewNames or ClientKind.RedisUnawaitedNewNames;
            key = takesNewNames ? $"{key}-{Number}" : key;
            _set = RedisLocks.Command("SET", key, "1", "NX", "PX", "30000");
            _delete = RedisLocks.Command("DEL", key);
            _awaitsDelete = kind is ClientKind.Redis or ClientKind.RedisNewNames;
            if (takesNewNames)
            {
                _numberInSet = _set.AsMemory(Array.IndexOf(_set, (byte)'#'), Number.Length);
                _numberInDelete = _delete.AsMemory(Array.IndexOf(_delete, (byte)'#'), Number.Length);
            }

            _socket.Connect(new UnixDomainSocketEndPoint(path));
        }

        public ValueTask UseAsync()
        {
            if (!_numberInSet.IsEmpty)
            {
                _ = (++_taken).TryFormat(_numberInSet.Span, out _, "D9", CultureInfo.InvariantCulture);
                _numberInSet.CopyTo(_numberInDelete);
            }

            _socket.Send(_set);
            Expect(_isDeleteUnread ? ":1\r\n+OK\r\n"u8 : "+OK\r\n"u8);
            _socket.Send(_delete);
            _isDeleteUnread = !_awaitsDelete;
            if (_awaitsDelete)
            {
                Expect(":1\r\n"u8);
            }

            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync()
        {
            _socket.Dispose();
            return ValueTask.CompletedTask;
        }

        private void Expect(ReadOnlySpan<byte> expected)
        {
            for (int have = 0; have < expected.Length;)
            {
                int read = _socket.Receive(_answer.AsSpan(have));
                have += read;
                if (read == 0 || !expected.StartsWith(_answer.AsSpan(0, have)))
                {
                    throw new IOException($"Redis answered '{Encoding.ASCII.GetString(_answer, 0, have).Trim()}'");
                }
            }
        }
    }

    private sealed class OfPostgres : ILockClient
    {
        private readonly NpgsqlConnection _connection;
        private readonly NpgsqlCommand _take;
        private readonly NpgsqlCommand _give;

        public OfPostgres(string connection, long key)
        {
            _connection = new NpgsqlConnection(connection);
            _connection.Open();
            _take = new NpgsqlCommand($"SELECT pg_advisory_lock({key})", _connection);
            _give = new NpgsqlCommand($"SELECT pg_advisory_unlock({key})", _connection);
            _take.Prepare();
            _give.Prepare();
        }

        public ValueTask UseAsync()
        {
            _take.ExecuteNonQuery();
            return _give.ExecuteScalar() is true
                ? ValueTask.CompletedTask
                : throw new IOException("PostgreSQL reports that the lock was not held");
        }

        public ValueTask DisposeAsync()
        {
            _take.Dispose();
            _give.Dispose();
            return _connection.DisposeAsync();
        }
    }
}
