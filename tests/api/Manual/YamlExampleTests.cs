using Cluster.Api.Cli.Setup;
using Cluster.Api.Cli.Supervision;
using Cluster.Api.Server.Configuration;

namespace Cluster.Manual.Tests;

/// <summary>Gives each YAML example of the manual to the reader that it is meant for.</summary>
public sealed class YamlExampleTests
{
    /// <summary>The keys that complete an excerpt of <c>clusterd.yaml</c>.</summary>
    private static readonly string[] s_required =
    [
        "cluster: prod", "node: n1", "dataDirectory: data", "peerTls: plain",
        """nodes: [{ id: 1, name: n1, address: "10.0.0.1:7100" }, { id: 2, name: n2, address: "10.0.0.2:7100" }]""",
    ];

    public static TheoryData<string> Examples() => [.. ManualBlock.In("yaml").Select(block => block.ToString())];

    [Theory]
    [MemberData(nameof(Examples))]
    public void An_example_is_accepted(string place)
    {
        string code = ManualBlock.All.Single(block => block.ToString() == place).Code;
        object? read = code[..code.IndexOf(':', StringComparison.Ordinal)] switch
        {
            "cluster" => ClusterDescription.Of(YamlFile.Parse(code, place), place),
            "devices" => FencingFile.Of(YamlFile.Parse(code, place), place),
            "services" => ServiceFile.Of(YamlFile.Parse(code, place), place),
            "- name" => FencingFile.Of(YamlFile.Parse($"devices:\n{code}", place), place),

            // For Kubernetes, Helm and Prometheus.
            "apiVersion" or "machines" or "mode" or "scrape_configs" => YamlFile.Parse(code, place),
            var first => ConfigurationFile.Parse(
                code + string.Join('\n', s_required.Where(line => !line.StartsWith($"{first}:", StringComparison.Ordinal))),
                place),
        };

        Assert.NotNull(read);
    }
}
