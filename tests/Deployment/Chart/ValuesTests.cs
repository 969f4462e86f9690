using System.Text.Json.Nodes;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>What single values do, and which are refused.</summary>
public sealed class ValuesTests
{
    public static TheoryData<string> Bad => ChartRenderer.Values("bad-values");

    /// <summary>The first line of each file says which key the message must name.</summary>
    [Theory, MemberData(nameof(Bad))]
    public async Task Bad_values_are_refused_by_name(string values)
    {
        ProcessResult result = await ChartRenderer.RunAsync("bad-values", values);
        string key = (await File.ReadAllLinesAsync(ChartRenderer.PathOf("bad-values", values)))[0].Replace("# refused: ", "", StringComparison.Ordinal);
        Assert.Equal(1, result.ExitCode);
        Assert.Empty(result.Output);
        Assert.Contains(key.Split('.')[^1], result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_default_values_have_no_duplicate_key() =>
        Assert.NotNull(ManifestSet.ParseOne(await ChartRenderer.FileAsync("values.yaml")));

    [Fact]
    public async Task Alerts_and_dashboard_go_over_word_for_word_but_for_where_links_lead()
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync("monitoring.yaml");
        JsonNode rules = Assert.Single(set.Of("PrometheusRule"));
        Assert.NotEmpty(rules.Items("spec", "groups"));
        string alerts = (await ChartRenderer.FileAsync("files/alerts.yaml")).Replace("runbook_url: docs/", "runbook_url: https://wiki.example/cluster/", StringComparison.Ordinal);
        Assert.True(JsonNode.DeepEquals(ManifestSet.ParseOne(alerts), rules.At("spec")));
        JsonNode dashboard = Assert.Single(set.Of("ConfigMap"), map => map.Name().EndsWith("-dashboard", StringComparison.Ordinal));
        string json = dashboard.At("data")!.AsObject().Single().Value!.ToString();
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(await ChartRenderer.FileAsync("files/dashboard.json")), JsonNode.Parse(json)));
        Assert.Empty((await ChartRenderer.ManifestsAsync("defaults.yaml")).Of("PrometheusRule"));
    }

    [Fact]
    public async Task Settings_reach_the_daemon_and_durations_are_converted_for_other_programs()
    {
        string text = (await ChartRenderer.ManifestsAsync("settings.yaml")).Text;
        string[] expected =
        [
            "startupGrace", "attemptDeadline: 1m30s", "lateMember: fence", "eventsRetained",
            "terminationGracePeriodSeconds: 90\n", "interval: 90500ms",
        ];
        Assert.All(expected, each => Assert.Contains(each, text, StringComparison.Ordinal));
    }

    /// <summary>A pod that moved would be taken for cut off while it runs elsewhere.</summary>
    [Fact]
    public async Task A_pod_that_is_fenced_by_its_Kubernetes_node_stays_there()
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync("kubernetes-fencing.yaml");
        JsonNode configuration = ManifestSet.ParseOne(set.Of("ConfigMap").First().Text("data", "test-cluster-0-0.yaml"))!;
        var places = set.Of("StatefulSet").ToDictionary(one => $"{one.Name()}-0", one => PlaceOf(one));
        Assert.Equal(3, places.Count);
        Assert.All(configuration.Items("fencing", "devices"), device => Assert.Equal(places[device.Items("targets").Single().ToString()], device.Text("parameters", "node")));
    }

    /// <summary>The founders and their names are fixed once the cluster has begun.</summary>
    [Theory]
    [InlineData("five-nodes.yaml", "replicas can't go from 3 to 5")]
    [InlineData("kubernetes-fencing.yaml", "nodes keep their names")]
    [InlineData("monitoring.yaml", null)]
    public async Task An_upgrade_leaves_the_founders_as_they_are(string values, string? refusal)
    {
        string installed = (await ChartRenderer.ManifestsAsync("defaults.yaml")).Text;
        string ready = installed.Replace("\nkind: StatefulSet\n", "\nkind: StatefulSet\nstatus: { readyReplicas: 3 }\n", StringComparison.Ordinal);
        ProcessResult result = await ChartRenderer.UpgradeAsync(values, ManifestSet.Parse(ready));
        Assert.Equal(refusal is null ? 0 : 1, result.ExitCode);
        Assert.Contains(refusal ?? "", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("plain-links.yaml", "WARNING: links are plain", "can fence nodes without an access token")]
    [InlineData("defaults.yaml", "test-cluster-peers", "No fence device")]
    public async Task Notes_warn_of_what_is_open(string values, params string[] warnings)
    {
        string notes = await ChartRenderer.NotesAsync(values);
        Assert.All(warnings, warning => Assert.Contains(warning, notes, StringComparison.Ordinal));
    }

    private static string PlaceOf(JsonNode statefulSet) => statefulSet
        .Items("spec", "template", "spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms").Single()
        .Items("matchFields").Single()
        .Items("values").Single().ToString();
}
