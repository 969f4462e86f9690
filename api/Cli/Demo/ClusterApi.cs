using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Api.Cli.Demo;

/// <summary>Asks the REST API of whichever of the given nodes answers.</summary>
internal sealed class ClusterApi(LocalCluster cluster, IReadOnlyList<NodeDefinition> nodes) : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);
    private readonly HttpClient _http = Http.ApiClient.Named(cluster.NewSocketClient(s_limit));

    public async Task<ClusterDocument?> TryGetClusterAsync(CancellationToken cancellation)
    {
        foreach (NodeDefinition node in nodes)
        {
            Uri address = new(node.ApiUrl, "/v1/cluster");
            if (await WholeAnswer.TryGetAsync(_http, address, ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false) is { } document)
            {
                return document;
            }
        }

        return null;
    }

    /// <summary>The timing that is in force.</summary>
    public async Task<TimingValues> GetTimingAsync(CancellationToken cancellation)
    {
        Uri address = new(nodes[0].ApiUrl, "/v1/settings");
        SettingsDocument? settings =
            await WholeAnswer.TryGetAsync(_http, address, ApiJson.Default.SettingsDocument, cancellation).ConfigureAwait(false);
        return settings?.Values.Timing ?? throw new DemoFailedException($"{nodes[0].Name} did not return its settings");
    }

    /// <summary>All events after a position, in order; goes on at another node when one does not answer.</summary>
    public async IAsyncEnumerable<CloudEvent> FollowAsync(
        string after,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        for (int turn = 0; ; turn++)
        {
            Uri address = new(nodes[turn % nodes.Count].ApiUrl, $"/v1/events?after={after}&wait=2s");
            if (await WholeAnswer.TryGetAsync(_http, address, ApiJson.Default.EventPage, cancellation).ConfigureAwait(false) is not { } page)
            {
                // The next node in turn.
                await Task.Delay(50, cancellation).ConfigureAwait(false);
                continue;
            }

            // An answer: stay with this node.
            turn--;
            foreach (CloudEvent cloudEvent in page.Events)
            {
                yield return cloudEvent;
            }

            after = page.Next;
        }
    }

    /// <summary>Records a human's word that a node is stopped.</summary>
    public async Task ConfirmFencedAsync(string node, string who, string note, CancellationToken cancellation)
    {
        using HttpResponseMessage answer = await _http.PostAsJsonAsync(
            new Uri(nodes[0].ApiUrl, $"/v1/nodes/{node}/confirm-fenced"),
            new ConfirmFencedRequest { Who = who, Note = note, Node = node },
            ApiJson.Default.ConfirmFencedRequest,
            cancellation).ConfigureAwait(false);
        if (!answer.IsSuccessStatusCode)
        {
            throw new DemoFailedException(
                $"the confirmation that {node} is off was refused: {await answer.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false)}");
        }
    }

    public void Dispose() => _http.Dispose();
}
