using System.Text.Json;
using System.Text.RegularExpressions;

namespace Cluster.Api.Server.Tests.Alerts;

/// <summary>The alerts and the dashboard that come with the program: sound, explained, and about metrics that there are.</summary>
[Tier(Tier.Default)]
public sealed partial class AlertRulesTests
{
    private static readonly string s_rules = MetricsPage.InRepository("helm/cluster/files/alerts.yaml");
    private static readonly string s_dashboard = MetricsPage.InRepository("helm/cluster/files/dashboard.json");
    private static readonly string s_runbook = MetricsPage.InRepository("docs/alerts.md");

    [Fact]
    public async Task Prometheus_takes_the_rules()
    {
        SkipWithoutPromtool();
        await PromtoolAsync("check", "rules", s_rules);
    }

    [Fact]
    public async Task Alertmanager_takes_the_routes()
    {
        Assert.SkipUnless(Programs.Installed("amtool"), Programs.Missing("amtool"));
        string routes = MetricsPage.InRepository("helm/cluster/files/alertmanager.yaml");
        ProcessResult result = await ProcessRunner.RunAsync("amtool", ["check-config", routes], Eventually.Deadline);
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
    }

    [Fact]
    public async Task Only_a_fault_of_the_whole_cluster_inhibits_alerts_about_another_subject()
    {
        // Each target of the last three still has an alert of its own: the source, or the item fence-not-ready.
        // All nodes share one archive.
        const string Allowed = "= \"(Cluster(NoQuorum|CommitsStalled|NodeWithoutQuorum|FencingHeldBack)|no-fence-device|archive-failed)\"";
        string routes = await File.ReadAllTextAsync(MetricsPage.InRepository("helm/cluster/files/alertmanager.yaml"));
        string[] rules = routes.Split("- source_matchers: ")[1..];
        Assert.NotEmpty(rules);
        Assert.All(
            rules.Where(rule => !rule.Contains("equal: [job, namespace, subject]", StringComparison.Ordinal)),
            rule => Assert.Matches(Allowed, rule.Split('\n')[0]));
    }

    [Fact]
    [CpuBound]
    public async Task Each_alert_fires_when_it_should_and_only_then()
    {
        SkipWithoutPromtool();
        string tests = MetricsPage.InRepository("tests/Deployment/helm/alerts.test.yaml");
        string longTests = MetricsPage.InRepository("tests/Deployment/helm/alerts-long.test.yaml");
        await PromtoolAsync("test", "rules", tests, longTests);
        string text = await File.ReadAllTextAsync(tests) + await File.ReadAllTextAsync(longTests);
        Assert.All(await AlertsAsync(), alert => Assert.Contains($"alertname=\"{alert}\"", text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Each_alert_has_severity_summary_description_and_its_place_in_the_runbook()
    {
        string[] alerts = await AlertsAsync();
        Assert.Equal(alerts, Heading().Matches(await File.ReadAllTextAsync(s_runbook)).Select(heading => heading.Groups["name"].Value));
        string[] rules = (await File.ReadAllTextAsync(s_rules)).Split("- alert: ")[1..];
        foreach ((string name, string rule) in alerts.Zip(rules))
        {
            Assert.Matches("severity: (critical|warning)[ ,]", rule);
            Assert.Matches(" summary: \\S", rule);
            Assert.Matches(" description: \\S", rule);
            Assert.Matches($" runbook_url: docs/alerts.md#{name.ToLowerInvariant()}\n", rule);
        }
    }

    [Fact]
    public async Task Rules_runbook_and_dashboard_name_only_metrics_that_there_are()
    {
        MetricsPage page = MetricsPage.Read();
        foreach (string file in new[] { s_rules, s_runbook, s_dashboard })
        {
            string[] named = [.. Metric().Matches(await File.ReadAllTextAsync(file)).Select(metric => metric.Value).Distinct()];
            Assert.NotEmpty(named);
            Assert.All(named, name => Assert.True(page.Rows.ContainsKey(Family(name, page)), $"{Path.GetFileName(file)} names {name}, which docs/reference/metrics.md does not list"));
        }
    }

    [Fact]
    public async Task The_queries_of_the_dashboard_are_sound()
    {
        SkipWithoutPromtool();
        using JsonDocument dashboard = JsonDocument.Parse(await File.ReadAllTextAsync(s_dashboard));
        string[] queries =
        [
            .. dashboard.RootElement.GetProperty("panels").EnumerateArray()
                .Where(panel => panel.TryGetProperty("targets", out _))
                .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
                .Select(target => target.GetProperty("expr").GetString()!.Replace("$__rate_interval", "5m", StringComparison.Ordinal)),
        ];
        Assert.NotEmpty(queries);
        using var folder = new TemporaryFolder();

        // promtool checks queries only as parts of rules. JSON is YAML.
        var rules = queries.Select((query, at) => new Dictionary<string, string> { ["record"] = $"query:{at}", ["expr"] = query });
        await File.WriteAllTextAsync(folder["rules.yaml"], $"groups: [{{ name: dashboard, rules: {AnyJson.Of(rules)} }}]\n");
        await PromtoolAsync("check", "rules", folder["rules.yaml"]);
    }

    private static void SkipWithoutPromtool() => Assert.SkipUnless(Programs.Installed("promtool"), Programs.Missing("promtool"));

    private static async Task PromtoolAsync(params string[] arguments)
    {
        ProcessResult result = await ProcessRunner.RunAsync("promtool", arguments, TimeSpan.FromMinutes(30));
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
    }

    private static async Task<string[]> AlertsAsync() => [.. Alert().Matches(await File.ReadAllTextAsync(s_rules)).Select(alert => alert.Groups["name"].Value)];

    /// <summary>A histogram's series have names of their own.</summary>
    private static string Family(string series, MetricsPage page) =>
        !page.Rows.ContainsKey(series) && HistogramSeries().Replace(series, "") is var family && page.Rows.TryGetValue(family, out var row) && row.Type == "histogram" ? family : series;

    [GeneratedRegex("- alert: (?<name>[A-Za-z]+)")]
    private static partial Regex Alert();

    [GeneratedRegex("^## (?<name>[A-Za-z]+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"\b(cluster|process)_[a-z_]+")]
    private static partial Regex Metric();

    [GeneratedRegex("_(bucket|sum|count)$")]
    private static partial Regex HistogramSeries();
}
