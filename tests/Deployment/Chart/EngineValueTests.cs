using System.Text.Json.Nodes;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The value <c>consensus.engine</c>.</summary>
public sealed class EngineValueTests
{
    [Fact]
    public async Task Every_pod_gets_the_engine_and_the_default_leaves_their_files_as_they_were()
    {
        Assert.All(await FilesAsync("dotnext.yaml"), file => Assert.Equal("dotnext", file.Text("consensus", "engine")));
        Assert.All(await FilesAsync("defaults.yaml"), file => Assert.False(file.AsObject().ContainsKey("consensus")));
    }

    [Theory]
    [InlineData("defaults.yaml", "dotnext.yaml", "consensus.engine can't go from built-in to dotnext")]
    [InlineData("dotnext.yaml", "defaults.yaml", "consensus.engine can't go from dotnext to built-in")]
    [InlineData("dotnext.yaml", "dotnext.yaml", null)]
    public async Task An_upgrade_keeps_the_engine(string before, string after, string? refusal)
    {
        string ready = (await ChartRenderer.ManifestsAsync(before)).Text
            .Replace("\nkind: StatefulSet\n", "\nkind: StatefulSet\nstatus: { readyReplicas: 3 }\n", StringComparison.Ordinal);
        ProcessResult result = await ChartRenderer.UpgradeAsync(after, ManifestSet.Parse(ready));
        Assert.Equal(refusal is null ? 0 : 1, result.ExitCode);
        Assert.Contains(refusal ?? "", result.Error, StringComparison.Ordinal);
    }

    private static async Task<JsonNode[]> FilesAsync(string values)
    {
        JsonObject data = (await ChartRenderer.ManifestsAsync(values)).Of("ConfigMap").First().At("data")!.AsObject();
        Assert.Equal(3, data.Count);
        return [.. data.Select(file => ManifestSet.ParseOne(file.Value!.ToString())!)];
    }
}
