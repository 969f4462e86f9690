using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>From a machine that dies to the one who is on call, through real Prometheus and Alertmanager with the rules that come with the program.</summary>
[Tier(Tier.Full)]
[RetryAfterTimeout]
public sealed partial class AlertingTests
{
    [Fact]
    public async Task A_node_that_dies_is_told_to_whoever_is_on_call_and_so_is_its_return()
    {
        Assert.SkipUnless(AlertStack.Installed, AlertStack.Missing);
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(options => options with { OnDown = "off" });
        await using AlertStack alerts = AlertStack.Start(cluster.Nodes.Select(node => node.ApiPort));
        await Eventually.Holds(alerts.SeesAllAsync, "Prometheus to see all nodes", alerts.Log);
        NodeDefinition victim = cluster.Nodes[2];

        victim.Power.Kill();
        Page fired = await alerts.PageAsync("ClusterNodeDown", "firing");
        Assert.Equal(("n3", "warning"), (fired.Labels["node"], fired.Labels["severity"]));
        Assert.Equal("Node n3 is down", fired.Annotations["summary"]);
        Assert.EndsWith("#clusternodedown", fired.Annotations["runbook_url"], StringComparison.Ordinal);

        victim.Power.On();
        Page resolved = await alerts.PageAsync("ClusterNodeDown", "resolved");
        Assert.Equal("n3", resolved.Labels["node"]);

        // The executors have counted what stands in the ledger.
        int counted = 0;
        foreach (NodeDefinition node in cluster.Nodes)
        {
            string metrics = await cluster.GetTextAsync(node, "/metrics");
            counted += Attempts().Matches(metrics).Sum(match => int.Parse(match.Groups["count"].Value, CultureInfo.InvariantCulture));
        }

        Assert.Equal((await cluster.LedgerAsync(cluster.Nodes[0])).Sum(operation => operation.Attempts.Count), counted);
    }

    [GeneratedRegex(@"^cluster_fence_attempts_total\{[^}]*\} (?<count>\d+)$", RegexOptions.Multiline)]
    private static partial Regex Attempts();
}
