using System.Globalization;
using System.Text;
using System.Text.Json;
using Cluster.Benchmarks.Etcd;

namespace Cluster.Benchmarks.Locks.Others;

/// <summary>etcd's lock service, one member, through its JSON gateway; each client has a lease for the whole time.</summary>
internal sealed class EtcdLocks : ILockService
{
    private const int LeaseSeconds = 600;

    private readonly EtcdCluster _cluster;

    private EtcdLocks(EtcdCluster cluster, string version)
    {
        _cluster = cluster;
        Name = $"etcd {version}";
    }

    public string Name { get; }

    /// <summary>Null when it is not installed.</summary>
    public static async Task<ILockService?> StartAsync(string folder) =>
        await EtcdCluster.VersionAsync() is { } version
            ? new EtcdLocks(await EtcdCluster.StartAsync(folder, members: 1), version)
            : null;

    public async Task<ILockClient> ConnectAsync(int number)
    {
        using HttpClient http = new();
        using HttpResponseMessage answer = await http.PostAsJsonAsync($"http://127.0.0.1:{_cluster.LeaderPort}/v3/lease/grant", new Dictionary<string, int> { ["TTL"] = LeaseSeconds });
        using JsonDocument lease = (await answer.Content.ReadFromJsonAsync<JsonDocument>())!;
        long id = long.Parse(lease.RootElement.GetProperty("ID").GetString()!, CultureInfo.InvariantCulture);
        string name = $"lock-{number}";

        // The lock's key is its name and its lease.
        byte[] take = GatewayConnection.Request("/v3/lock/lock", $$"""{"name":"{{Base64(name)}}","lease":"{{id}}"}""");
        byte[] give = GatewayConnection.Request("/v3/lock/unlock", $$"""{"key":"{{Base64(string.Create(CultureInfo.InvariantCulture, $"{name}/{id:x}"))}}"}""");
        return new Client(await GatewayConnection.OpenAsync(_cluster.LeaderPort), take, give);
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.ASCII.GetBytes(text));

    private sealed class Client(GatewayConnection connection, byte[] take, byte[] give) : ILockClient
    {
        public async ValueTask UseAsync()
        {
            await connection.PostAsync(take, CancellationToken.None);
            await connection.PostAsync(give, CancellationToken.None);
        }

        public ValueTask DisposeAsync()
        {
            connection.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
