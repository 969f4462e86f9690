using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Grpc.Core;
using static Cluster.Locks.UserSpace.Server.GrpcStatus;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The calls that their callers have given an id. Unlock can overtake the Lock that it undoes, so an id that was unlocked is
/// remembered, and opens no call any more. Guarded by <see cref="GrpcCalls"/>.
/// </summary>
internal sealed class NamedCalls
{
    // Far more calls than can overtake one.
    private const int MaxUnlocked = 16_384;

    private readonly Dictionary<(GrpcCaller, ulong), GrpcCall> _open = [];
    private readonly HashSet<(GrpcCaller, ulong)> _unlocked = [];
    private readonly Queue<(GrpcCaller, ulong)> _oldestFirst = [];

    /// <summary>An id as a session's key; 0 for none. The next lockd must compute the same.</summary>
    public static ulong KeyOf(string id) =>
        id.Length == 0 ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(id))) | 1;

    /// <exception cref="RpcException">Its caller has used the id before.</exception>
    public void Add(GrpcCall call)
    {
        if (call.Key != 0 && (_unlocked.Contains((call.Caller, call.Key)) || !_open.TryAdd((call.Caller, call.Key), call)))
        {
            throw Error(StatusCode.AlreadyExists, "the id is in use, or was unlocked; give each call a new one, such as a UUID");
        }
    }

    public void Remove(GrpcCall call) => _open.Remove((call.Caller, call.Key));

    /// <summary>Bars the id from further use, and returns its call if that is open.</summary>
    public GrpcCall? Retire(GrpcCaller caller, ulong key)
    {
        if (_unlocked.Add((caller, key)))
        {
            _oldestFirst.Enqueue((caller, key));
            if (_oldestFirst.Count > MaxUnlocked)
            {
                _unlocked.Remove(_oldestFirst.Dequeue());
            }
        }

        return _open.GetValueOrDefault((caller, key));
    }
}
