using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Reports;
using Cluster.Api.Contract;
using Cluster.Api.Server.Reports;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Tests.Reports;

public sealed class ReportTests
{
    private static readonly DateTime s_noon = new(2026, 5, 1, 12, 0, 0, DateTimeKind.Utc);

    [Fact]
    public void Logs_and_events_are_in_their_true_order_when_clocks_differ_by_hours()
    {
        // The clock of n2, which proposed the first event, is an hour ahead. That of n3 is two hours behind.
        NodeReportDocument first = Part("n1", 0, Log(2, "saw it")) with
        {
            Files = History(("10.0", "node-fenced", 3 - 7200), ("9.0", "node-down", 1 + 3600)),
            EventsSeenAt = new Dictionary<string, DateTime> { ["9.0"] = s_noon.AddSeconds(1.1), ["10.0"] = s_noon.AddSeconds(3) },
        };
        NodeReportDocument third = Part("n3", -7200, Log(-7200, "stalls"), Log(5 - 7200, "starts") with { Boot = "b" });
        var timeline = new MergedTimeline([new(first), new(Part("n2", 3600, Log(3604, "recovers"))), new(third)]);
        Assert.Equal(
            [
                "12:00:00.000  n3 clusterd: stalls", "12:00:01.000  event: node-down", "12:00:02.000  n1 clusterd: saw it",
                "12:00:03.000  event: node-fenced", "12:00:04.000  n2 clusterd: recovers", "12:00:05.000  n3 --- new boot ---",
                "12:00:05.000  n3 clusterd: starts",
            ],
            timeline.Lines().Select(line => line[11..].TrimEnd()));
    }

    [Fact]
    public void Events_that_no_running_daemon_saw_keep_their_order_and_are_marked()
    {
        NodeReportDocument first = Part("n1", 0) with { Files = History(("10.0", "node-fenced", 3), ("9.0", "node-down", 61)) };
        Assert.Equal(
            ["~ event: node-down", "~ event: node-fenced"],
            new MergedTimeline([new(first), new(Part("n2", 60))]).Lines().Select(line => line[23..].TrimEnd()));
    }

    [Fact]
    public void A_near_miss_is_listed_once_however_many_nodes_know_it()
    {
        Dictionary<string, string> files = new()
        {
            ["status.json"] = """{"nodes":[{"name":"n2","nearMisses":[{"at":"noon","silentMs":900,"cause":"paused"}]}]}""",
        };
        NodePart[] parts = [new(Part("n1", 0) with { Files = files }), new(Part("n2", 0) with { Files = files })];
        Assert.Equal(["  noon  n2 was silent for 900 ms: paused"], new ReportSummary(parts, new(parts)).NearMisses().Skip(1));
    }

    [Fact]
    public void A_part_that_is_too_large_keeps_its_latest_lines()
    {
        LogLineDocument[] log = [.. Enumerable.Range(0, 1000).Select(at => Log(at, RandomNumberGenerator.GetHexString(2000)))];
        NodeReportDocument sent = ReportExchange.Unpack(ReportExchange.Pack(Part("n1", 0, log)));
        Assert.Equal(log[500..], sent.Log);
        Assert.Contains("too large", Assert.Single(sent.Gaps));
    }

    [Fact]
    public void Masking_leaves_what_explains_an_incident()
    {
        var redactor = new Redactor(new SecretSource("."), ["worker-17"]);
        Assert.Equal("https://pdu.example/***", redactor.Learn("url", "https://pdu.example/off/worker-17", isFreeForm: true));
        Assert.Equal("***", redactor.Learn("community", "lock", isFreeForm: true));
        Assert.Equal("worker-17 lockd: *** password=file:bmc", redactor.Clean("worker-17 lockd: lock password=file:bmc"));
    }

    [Fact]
    public void An_at_sign_in_a_query_does_not_uncover_its_credential()
    {
        var redactor = new Redactor(new SecretSource("."), []);
        Assert.Equal("https://***", redactor.Learn("url", "https://pdu/off?as=ann@example&sig=planted-query", isFreeForm: true));
        Assert.Equal("***", redactor.Clean("planted-query"));
    }

    [Fact]
    public async Task An_operator_is_refused_and_no_file_is_left()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster(), anonymous: ApiRole.Operator);
        using var folder = new TemporaryFolder();
        Terminal terminal = new(api.Address.ToString());
        Assert.Equal(1, await terminal.RunAsync("report", folder["r.tar.gz"]));
        Assert.Contains("admin", terminal.Error);
        Assert.Empty(Directory.GetFiles(folder.Path));
    }

    [Fact]
    public async Task A_wrong_period_or_file_is_refused_and_nothing_is_replaced()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using var folder = new TemporaryFolder();
        Terminal terminal = new(api.Address.ToString());
        Assert.Equal(2, await terminal.RunAsync("report", folder["r"], "--since", "1h", "--until", "2h"));
        Assert.Equal(2, await terminal.RunAsync("report", folder["r"], "--since", "lately"));
        Assert.Equal(2, await terminal.RunAsync("report", folder["none/r"]));
        Assert.Equal(2, await terminal.RunAsync("report", folder.Secret("kept", "mine")));
        Assert.Equal("mine", File.ReadAllText(Assert.Single(Directory.GetFiles(folder.Path))));
    }

    [Fact]
    public async Task A_script_learns_which_nodes_are_missing()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        JsonNode nodes = JsonNode.Parse((await UnpackedReport.MakeAsync(api.Address.ToString(), "--json"))["output"])!["nodes"]!;
        Assert.Null(nodes[0]!["missing"]);
        Assert.Equal("[]", nodes[0]!["gaps"]!.ToJsonString());
        Assert.NotNull(nodes[1]!["missing"]);
    }

    private static LogLineDocument Log(int second, string text) => new(s_noon.AddSeconds(second), "a", "clusterd", text);

    private static NodeReportDocument Part(string node, int secondsAhead, params LogLineDocument[] log) =>
        NodeReportDocument.OfMissing(node, "") with { Missing = null, Log = log, ClockOffsetMs = secondsAhead * 1000L };

    private static Dictionary<string, string> History(params (string Id, string Kind, int Second)[] events) => new()
    {
        ["history.json"] = AnyJson.Of(new
        {
            entries = events.Select(each => new { id = each.Id, type = each.Kind, time = s_noon.AddSeconds(each.Second) }),
        }),
    };
}
