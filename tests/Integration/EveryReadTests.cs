using System.Text.Json;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests;

/// <summary>
/// The API's own document, and every read that it names, asked of a daemon as it is shipped: what is compiled to machine code lacks whatever only reflection would have found, and tells so no
/// sooner than when it is asked.
/// </summary>
[Tier(Tier.Shipped)]
public sealed class EveryReadTests
{
    [Sample]
    [Fact]
    public async Task Every_read_of_the_document_is_answered()
    {
        await using RunningCluster running = await RunningCluster.StartAsync();
        NodeDefinition node = running.Nodes[0];
        using HttpClient http = running.Cluster.NewHttpClient(TimeSpan.FromMinutes(1));
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        using JsonDocument document = JsonDocument.Parse(await http.GetStringAsync(new Uri(node.ApiUrl, "openapi/v1.json"), cancellation));

        int asked = 0;
        List<string> broken = [];
        foreach (JsonProperty path in document.RootElement.GetProperty("paths").EnumerateObject().Where(path => path.Value.TryGetProperty("get", out _)))
        {
            // Of most things there is none of this name; that has to be said in order, too.
            string filled = string.Join('/', path.Name.Split('/').Select(part => !part.StartsWith('{') ? part : part is "{node}" or "{id}" or "{name}" ? node.Name : "1"));
            using HttpResponseMessage response = await http.GetAsync(new Uri(node.ApiUrl, filled), HttpCompletionOption.ResponseHeadersRead, cancellation);
            asked++;
            if ((int)response.StatusCode >= 500)
            {
                broken.Add($"GET {filled}: {(int)response.StatusCode} {await response.Content.ReadAsStringAsync(cancellation)}");
            }
        }

        Assert.Empty(broken);
        Assert.True(asked > 30, $"the document names only {asked} reads");
    }
}
