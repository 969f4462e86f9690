using System.Net;
using System.Text;

namespace Cluster.Benchmarks.Etcd;

/// <summary>
/// One client of one lock, over etcd's own protocol, gRPC. A lock's key is its name and its lease, so the client uses two leases
/// in turn, and can ask again while its unlock is under way.
/// </summary>
/// <param name="port">A member's client port on loopback.</param>
/// <param name="number">Of this client, from 0 to 62, so that the id of a lease takes one byte.</param>
internal sealed class EtcdMutex(int port, int number) : IDisposable
{
    private const string Name = "contended";
    private const byte LeaseSeconds = 120;

    private readonly Task[] _unlocks = [Task.CompletedTask, Task.CompletedTask];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        DefaultRequestVersion = HttpVersion.Version20,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        DefaultRequestHeaders = { { "TE", "trailers" } },
    };

    private int _turn;

    public Task GrantLeasesAsync() => Task.WhenAll(Enumerable.Range(0, 2).Select(
        turn => CallAsync("etcdserverpb.Lease/LeaseGrant", [1 << 3, LeaseSeconds, 2 << 3, LeaseOf(turn)])));

    /// <summary>Takes the lock and releases it.</summary>
    public async Task UseAsync(bool awaitsUnlock)
    {
        _turn ^= 1;
        await _unlocks[_turn];
        await CallAsync("v3lockpb.Lock/Lock", [.. FirstField(Name), 2 << 3, LeaseOf(_turn)]);
        _unlocks[_turn] = CallAsync("v3lockpb.Lock/Unlock", FirstField($"{Name}/{LeaseOf(_turn):x}"));
        if (awaitsUnlock)
        {
            await _unlocks[_turn];
        }
    }

    public void Dispose() => _http.Dispose();

    private static byte[] FirstField(string text) => [(1 << 3) | 2, (byte)text.Length, .. Encoding.ASCII.GetBytes(text)];

    private byte LeaseOf(int turn) => (byte)(1 + (2 * number) + turn);

    private async Task CallAsync(string method, byte[] message)
    {
        using ByteArrayContent frame = new([0, 0, 0, 0, (byte)message.Length, .. message]);
        frame.Headers.ContentType = new("application/grpc");
        using HttpResponseMessage answer = await _http.PostAsync(new Uri($"http://127.0.0.1:{port}/{method}"), frame);
        if (!answer.TrailingHeaders.TryGetValues("grpc-status", out IEnumerable<string>? status) || status.First() != "0")
        {
            throw new IOException($"etcd refused {method}: {answer}");
        }
    }
}
