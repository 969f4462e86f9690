using System.Text.Json;
using Cluster.Api.Cli.Reports;
using Cluster.Api.Contract;
using Cluster.Api.Server.Reports;
using Cluster.Api.Server.Tests.Support;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Tests.Reports;

/// <summary>No secret of a service is in a report. The secret is short and has no telling name, so no search finds it.</summary>
public sealed class ServiceMaskTests
{
    private const string Secret = "zq7x";

    private const string Status = """
        { "services": [{ "name": "db", "later": "zq7x", "more": { "name": "zq7x" }, "definition": { "spec": { "resources": [
          { "start": ["/bin/db", "-pzq7x"], "stop": ["/bin/db", "--as", "zq7x-and-more"], "check": ["/bin/sh", "-c", "db zq7x"],
            "parameters": { "NOTIFY": "https://zq7x.example/zq7x", "ip": "zq7x", "name": "zq7x", "id": "zq7x" } },
          { "agent": "ocf:heartbeat:Filesystem", "parameters": { "device": "//zq7x@nas", "options": "zq7x", "fstype": "cifs" } },
          { "agent": "ocf:acme:IPaddr2", "parameters": { "ip": "zq7x" }, "secrets": { "url": "zq7x" } }
        ] } } }] }
        """;

    [Theory]
    [InlineData("the stop of IPaddr2 failed: exit code 1, *** or\nzq7x", "the stop of IPaddr2 failed: exit code 1 ***")]
    [InlineData("the check after the stop of IPaddr2 found it running: zq7x", "of IPaddr2 found it running: ***")]
    [InlineData("in other words, zq7x", "on n1, ***")]
    public async Task What_an_agent_printed_is_in_no_file_and_in_no_answer_of_the_daemon(string problem, string shown)
    {
        var cluster = new FakeCluster();
        cluster.RunWebService();
        cluster.ReportWebService("n1", ServicePhase.Blocked, problem);
        FenceOperationDocument operation = cluster.AddOperation("n3", FenceOperationPhase.Closed);
        cluster.Replace(operation with { Reason = $"service web can't be stopped: {problem}", ClosedAt = DateTime.UtcNow });
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        Assert.Contains(Secret, await api.Client.GetStringAsync("/v1/cluster"));

        Dictionary<string, string> report = await UnpackedReport.MakeAsync(api.Address.ToString());

        Assert.All(report.Values, text => Assert.DoesNotContain(Secret, text));
        Assert.DoesNotContain(Secret, await api.Client.GetStringAsync("/v1/nodes/n1/report"));
        Assert.Contains("why: service web can't be stopped:", report["summary.txt"]);
        Assert.Contains(shown, report["nodes/n1/status.json"]);
        Assert.Contains("192.0.2.10", report["nodes/n1/status.json"]);
        Assert.Contains("IPaddr2", report["nodes/n1/status.txt"]);
    }

    [Fact]
    public void The_daemon_and_clusterctl_each_mask_the_part_of_a_release_that_does_not()
    {
        NodeReportDocument sent = Part("kernel", "cifs: Unknown parameter 'zq7x-and-more'") with
        {
            Files = new Dictionary<string, string>
            {
                ["history.json"] = """{ "reason": "service removed can't be stopped: the stop of a timed out: zq7x" }""",
                ["status.json"] = Status,
                ["broken.json"] = "{ zq7x",
            },
        };

        NodeReportDocument fetched = ReportExchange.Unpack(ReportExchange.Pack(sent));

        Assert.DoesNotContain(Secret, Text(fetched));
        Assert.Equal(Text(fetched), Text(NodePart.Of(sent).Document));
        Assert.Equal(Text(fetched), Text(NodePart.Of(fetched).Document));
        Assert.Contains("""["/bin/db","***"]""", fetched.Files["status.json"]);
        Assert.Contains("""{"device":"***","options":"***","fstype":"cifs"}""", fetched.Files["status.json"]);
        Assert.StartsWith("broken.json is left out", Assert.Single(fetched.Gaps));

        static string Text(NodeReportDocument part) => JsonSerializer.Serialize(part, ApiJson.Default.NodeReportDocument);
    }

    [Theory]
    [InlineData("clusterctl", "db.command: + mysql -pzq7x", "db.command: ***")]
    [InlineData("clusterctl", "db.command: zq7x the start of a failed: b", "db.command: ***")]
    [InlineData("clusterctl", "zq7x, the rest of a long line", "***")]
    [InlineData("clusterctl", "db: the start of a failed: exit code 2, zq7x", "db: the start of a failed: exit code 2 ***")]
    [InlineData("clusterctl", "db: the start of a failed: exit code 2", null)]
    [InlineData("clusterctl", "db: the check of a found a leftover: zq7x", "db: the check of a found a leftover: ***")]
    [InlineData("clusterctl", "db: is stopped on this node", null)]
    [InlineData("clusterctl", "This node takes services", null)]
    [InlineData("clusterd", "n1 has failed (the check of *** failed: zq7x)", "n1 has failed (the check of *** failed: ***")]
    [InlineData("clusterd", "service db can't be stopped: the stop of a timed out", null)]
    [InlineData("kernel", "audit: type=1309 audit(1.2:3): argc=2 a1=\"zq7x\"", "audit: type=1309 audit(1.2:3): ***")]
    [InlineData("systemd", "lockd.service: Failed with result 'signal'.", null)]
    public void A_log_keeps_only_the_products_own_words_about_a_service(string source, string line, string? masked)
    {
        NodeReportDocument once = ServiceMask.Apply(Part(source, line));

        Assert.Equal(masked ?? line, once.Log[0].Text);
        Assert.Equal(once.Log, ServiceMask.Apply(once).Log);
    }

    private static NodeReportDocument Part(string source, string line) =>
        NodeReportDocument.OfMissing("n2", "") with { Missing = null, Log = [new(DateTime.UnixEpoch, "a", source, line)] };
}
