using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Scale;

/// <summary>Asks the daemons of a cluster.</summary>
internal sealed class BenchApi(LocalCluster cluster) : IAsyncDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);
    private readonly HttpClient _http = cluster.NewHttpClient(TimeSpan.FromSeconds(30));

    /// <summary>Asks a node that nobody harms.</summary>
    /// <exception cref="InvalidOperationException">It gave no answer.</exception>
    public async Task<ClusterDocument> AskAsync(NodeDefinition node) =>
        await TryAskAsync(node) ?? throw new InvalidOperationException($"{node.Name} gave no answer; see {node.Folder}/clusterd.log");

    /// <summary>A node's metrics, as Prometheus reads them.</summary>
    public Task<string> MetricsAsync(NodeDefinition node) => _http.GetStringAsync(new Uri(node.ApiUrl, "/metrics"));

    /// <summary>Has a node admitted by an operator's word.</summary>
    /// <exception cref="HttpRequestException">It was refused.</exception>
    public async Task AdmitAsync(NodeDefinition node)
    {
        string address = $"{cluster.Options.HostOf(node.Hosts[0])}:{node.PeerPort}";
        NodeAddRequest request = new() { Who = "bench", Id = (uint)node.Id, Name = node.Name, Addresses = [address] };
        using HttpResponseMessage answer = await _http.PostAsJsonAsync(new Uri(cluster.Nodes[0].ApiUrl, "/v1/nodes"), request, ApiJson.Default.NodeAddRequest);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Waits until the first node says that all are up, or at least so many.</summary>
    /// <exception cref="TimeoutException">They were not in time.</exception>
    public async Task<ClusterDocument> UntilUpAsync(int? wanted = null)
    {
        int count = wanted ?? cluster.Nodes.Count;
        long started = Stopwatch.GetTimestamp();
        int up = 0;
        while (Stopwatch.GetElapsedTime(started) < s_limit)
        {
            if (await TryAskAsync(cluster.Nodes[0]) is { } document)
            {
                up = document.Nodes.Count(node => node.State == NodeState.Up);
                if (up >= count && document.Nodes.Any(node => node.Leader))
                {
                    return document;
                }
            }

            await Task.Delay(100);
        }

        throw new TimeoutException($"only {up} of {count} nodes were up after {s_limit.TotalMinutes} min");
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    public Task<ClusterDocument?> TryAskAsync(NodeDefinition node) =>
        WholeAnswer.TryGetAsync(_http, new Uri(node.ApiUrl, "/v1/cluster"), ApiJson.Default.ClusterDocument, CancellationToken.None);

    public Task<ServiceList?> TryListServicesAsync(NodeDefinition node) =>
        WholeAnswer.TryGetAsync(_http, new Uri(node.ApiUrl, "/v1/services"), ApiJson.Default.ServiceList, CancellationToken.None);
}
