using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Benchmarks.Kernel;

/// <summary>clusterd and cluster-dlmd, which the guests start as they boot.</summary>
internal sealed class OwnStack(GuestCluster cluster, string timing) : IClusterStack
{
    public string Timing => timing;

    public Task JoinAsync(IReadOnlyList<Guest> booted) => cluster.WaitUntilUpAsync(CancellationToken.None);

    public async Task<Guest> WorstVictimAsync()
    {
        ClusterDocument seen = await GetAsync(cluster.Guests[0], "/v1/cluster", ApiJson.Default.ClusterDocument);
        return cluster.Guests.FirstOrDefault(guest => seen.Nodes.Any(node => node.Leader && node.Name == guest.Name))
            ?? throw new InvalidOperationException("the cluster has no leader");
    }

    public async Task<IReadOnlyList<string>> FencedAsync(Guest asked) =>
    [
        .. (await GetAsync(asked, "/v1/fencing/operations?limit=500&after=0", ApiJson.Default.FenceOperationPage)).Operations
            .Select(operation => operation.Node),
    ];

    private async Task<T> GetAsync<T>(Guest asked, string path, JsonTypeInfo<T> type)
    {
        using HttpClient http = cluster.Local.NewHttpClient(TimeSpan.FromMinutes(1));
        return (await http.GetFromJsonAsync(new Uri(asked.Node.ApiUrl, path), type))!;
    }
}
