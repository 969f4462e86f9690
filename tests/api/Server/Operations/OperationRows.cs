using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>All operations, each with a good request and a bad one. One that is missing here fails <see cref="OperationTests"/>.</summary>
internal static class OperationRows
{
    private const string Device = """{"agent":"ipmi","targets":{"names":["n3"]},"parameters":{"address":"10.0.1.3","password":"file:bmc-n3"}}""";

    private const string Service =
        """{"who":"ada","service":{"resources":[{"agent":"IPaddr2","parameters":{"ip":"192.0.2.10"}}],"prefer":["n1"]}}""";

    private const string Services =
        """{"who":"ada","services":{"web":{"resources":[{"agent":"IPaddr2","parameters":{"ip":"192.0.2.10"}}]}}}""";

    private const string ServiceReport =
        """{"incarnation":11,"basedOn":105,"serviceVersion":103,"holds":false,"condition":{"phase":"stopped","revision":103}}""";

    public static IReadOnlyList<OperationRow> All { get; } =
    [
        Read("/v1/cluster"),
        Read("/v1/quorum"),
        Read("/v1/nodes", bad: "?limit=0"),
        Read("/v1/nodes/{name}", "/v1/nodes/n3"),
        Read("/v1/nodes/{name}/fence-plan", "/v1/nodes/n3/fence-plan?kind=off", "?kind=hard"),
        Read("/v1/forecast"),
        Read("/v1/links"),
        Read("/v1/warnings") with { Before = cluster => cluster.Readings = new() { HasPlainLinks = true } },
        Read("/v1/me"),
        Read("/v1/backup"),
        Read("/v1/log-level"),
        Read("/v1/nodes/{name}/report", "/v1/nodes/n1/report", "?from=lately"),
        Read("/v1/history", "/v1/history?node=n3&limit=5", "?limit=0"),

        // Without an archive. With one it is tried where there is a database.
        new("GET /v1/history/check", "/v1/history/check", 409)
        {
            BadQuery = "?limit=x",
            Answer = """{"firstRow":1,"lastRow":5120,"checkedThrough":2000,"next":"2000-2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881"}""",
        },
        Read("/v1/groups", bad: "?cursor=x"),
        Read("/v1/groups/{name}", "/v1/groups/disks"),
        Read("/v1/groups/{name}/members", "/v1/groups/disks/members?limit=1", "?limit=1001"),
        Read("/v1/locks", bad: "?limit=x"),
        Read("/v1/locks/{space}", "/v1/locks/disks"),
        Read("/v1/locks/{space}/resources", "/v1/locks/disks/resources?only=contended", "?only=some") with { Before = NameProcesses },
        Read("/v1/locks/{space}/waits", "/v1/locks/disks/waits", "?cursor=x") with { Before = NameProcesses },
        Read("/v1/services") with { Before = RunService },
        Read("/v1/services/{name}", "/v1/services/web") with { Before = RunService },
        Read("/v1/events", "/v1/events?limit=2", "?after=yesterday"),
        Read("/v1/settings"),
        Read("/v1/settings/history", bad: "?limit=-1"),
        Read("/v1/revocations", bad: "?cursor=bm9kZXM6MQ"),
        Read("/v1/tokens", bad: "?cursor=bm9kZXM6MQ"),
        Read("/v1/fencing/agents"),
        Read("/v1/fencing/agents/{agent}", "/v1/fencing/agents/ipmi"),
        Read("/v1/fencing/readiness"),
        Read("/v1/fencing/drills/{id}", "/v1/fencing/drills/70"),
        Read("/v1/fencing/topology"),
        Read("/v1/fencing/devices", bad: "?limit=1&limit=2"),
        Read("/v1/fencing/devices/{name}", "/v1/fencing/devices/bmc-n2"),
        Read("/v1/fencing/devices/{name}/targets", "/v1/fencing/devices/bmc-n2/targets"),
        Read("/v1/fencing/operations", "/v1/fencing/operations?newest=true&limit=1", "?cursor=x"),
        Read("/v1/fencing/operations/{id}", "/v1/fencing/operations/41"),
        new("GET /healthz/live", "/healthz/live", 200) { TakesNothing = true },
        new("GET /healthz/ready", "/healthz/ready", 200) { TakesNothing = true },
        new("GET /metrics", "/metrics", 200) { TakesNothing = true },

        Write("POST /v1/nodes", "/v1/nodes", 201, """{"who":"ada","name":"n4","addresses":["10.0.0.4:7101"],"labels":{"rack":"b7"}}""", """{"who":"ada","name":"N 4","addresses":["10.0.0.4:7101"]}"""),
        Write("PATCH /v1/nodes/{name}", "/v1/nodes/n2", 200, """{"who":"ada","labels":{"rack":"b7"}}""", """{"who":"ada","votes":"many"}""", "bad-json"),
        new("DELETE /v1/nodes/{name}", "/v1/nodes/n3?who=ada&confirm=n3", 200)
        {
            BadQuery = "?who=ada&confirm=n2",
            Before = cluster =>
            {
                cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Left };
                cluster.Peers[3] = FakeCluster.Link(3, TimeSpan.Zero);
            },
        },
        Write("POST /v1/nodes/{name}/drain", "/v1/nodes/n2/drain", 200, """{"who":"ada","on":true}""", "{}"),
        Write("POST /v1/nodes/{name}/maintenance", "/v1/nodes/n2/maintenance", 200, """{"who":"ada","on":true}""", """{"who":" "}"""),
        Write("POST /v1/nodes/{name}/leave", "/v1/nodes/n1/leave", 202, """{"who":"ada"}""", "{}") with { Before = cluster => cluster.Groups.Clear() },
        Write("POST /v1/nodes/{name}/fence", "/v1/nodes/n2/fence", 202, """{"reason":"its disk controller hangs","who":"ada","kind":"reboot"}""", """{"kind":"reboot"}"""),
        Write("POST /v1/nodes/{name}/fence-drill", "/v1/nodes/n2/fence-drill", 202, """{"level":1,"who":"ada"}""", """{"level":10}""") with
        {
            Before = cluster => cluster.Replace(cluster.Operations[^1] with { Phase = FenceOperationPhase.Closed }),
        },
        Write("POST /v1/nodes/{name}/unfence", "/v1/nodes/n2/unfence", 202, """{"reason":"the switch port was replaced"}""", "{}"),
        Write(
            "POST /v1/nodes/{name}/confirm-fenced", "/v1/nodes/n3/confirm-fenced", 200, """{"who":"ada","note":"I pulled its plugs","node":"n3"}""", """{"who":"ada","node":"n2"}""") with
        {
            Before = cluster => cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Down, DownReason = "silent for 900 ms" },
        },
        Write("POST /v1/fencing/operations/{id}/override", "/v1/fencing/operations/42/override", 200, """{"who":"ada","reason":"the rack is back"}""", """{"who":"ada"}"""),
        Write("POST /v1/fencing/operations/{id}/cancel", "/v1/fencing/operations/42/cancel", 202, """{"who":"ada","reason":"the wrong node"}""", """{"reason":"the wrong node"}"""),
        Write("PUT /v1/fencing/devices/{name}", "/v1/fencing/devices/bmc-n3", 201, $$"""{"who":"ada","device":{{Device}}}""", """{"who":"ada"}"""),
        new("DELETE /v1/fencing/devices/{name}", "/v1/fencing/devices/spare?who=ada", 200) { BadQuery = "", BadProblem = "invalid-body" },
        new("POST /v1/fencing/devices/{name}/probe", "/v1/fencing/devices/bmc-n2/probe", 200) { BadQuery = "?target=n9" },
        Write(
            "PUT /v1/fencing/topology", "/v1/fencing/topology", 200,
            """{"who":"ada","levels":[{"targets":{"names":["n2"]},"level":1,"devices":["bmc-n2"]}]}""",
            """{"who":"ada","levels":[{"targets":{"names":["n2"]},"level":10,"devices":["bmc-n2"]}]}"""),
        new("DELETE /v1/locks/{space}/orphans", "/v1/locks/disks/orphans?name=a", 200) { BadQuery = "" },
        new("DELETE /v1/locks/{space}/sessions", "/v1/locks/disks/sessions?node=n1&process=4711", 200) { BadQuery = "?node=n1", Before = NameProcesses },
        Write("PUT /v1/services/{name}", "/v1/services/web", 201, Service, """{"who":"ada"}""") with
        {
            Before = cluster => cluster.Supervise("n1", "n2", "n3"),
        },
        Write("POST /v1/services", "/v1/services", 200, Services, """{"who":"ada"}""") with
        {
            Before = cluster => cluster.Supervise("n1", "n2", "n3"),
        },
        new("DELETE /v1/services/{name}", "/v1/services/web?who=ada", 200)
        {
            BadQuery = "",
            BadProblem = "invalid-body",
            Before = cluster =>
            {
                cluster.RunWebService();
                cluster.ReportWebService("n1", ServicePhase.Stopped);
            },
        },
        ServiceOrder("start", """{"who":"ada"}"""),
        ServiceOrder("stop", """{"who":"ada"}"""),
        ServiceOrder("restart", """{"who":"ada"}"""),
        ServiceOrder("unmanage", """{"who":"ada"}"""),
        ServiceOrder("manage", """{"who":"ada"}"""),
        ServiceOrder("move", """{"who":"ada","node":"n2"}"""),
        Write("PUT /v1/services/{name}/report", "/v1/services/web/report", 200, ServiceReport, "{}", "bad-json") with
        {
            Before = RunService,
        },
        Write("POST /v1/cluster/shutdown", "/v1/cluster/shutdown", 202, """{"who":"ada","cluster":"test"}""", """{"who":"ada"}"""),
        Write("POST /v1/upgrade/hold", "/v1/upgrade/hold", 200, """{"who":"ada"}""", "{}") with { Before = UpgradeNodes },
        Write("POST /v1/upgrade/finalize", "/v1/upgrade/finalize", 200, """{"who":"ada"}""", "{}") with
        {
            Before = cluster =>
            {
                UpgradeNodes(cluster);
                cluster.Nodes[0] = cluster.Nodes[0] with { Labels = new Dictionary<string, string> { ["upgrade-hold"] = "ada" } };
            },
        },
        Write("POST /v1/quorum/assemble", "/v1/quorum/assemble", 200, """{"who":"ada","cluster":"test"}""", """{"who":"ada","cluster":"other"}""") with
        {
            Before = cluster =>
            {
                cluster.Quorate = false;
                cluster.Missing = ["n3"];
            },
        },
        Write("POST /v1/quorum/simulate", "/v1/quorum/simulate", 200, """{"nodes":[{"name":"n1"},{"name":"n2"},{"name":"n3"}],"fail":["n1"]}""", """{"nodes":[{}]}"""),
        Write("PATCH /v1/settings", "/v1/settings", 200, """{"who":"ada","set":{"timing":{"profile":"wan"}}}""", """{"who":"ada","set":{"timing":{"leaseMs":1}}}""", "invalid-settings"),
        Write("PUT /v1/log-level", "/v1/log-level", 200, """{"level":"debug","minutes":10}""", """{"minutes":10}"""),
        Write(
            "POST /v1/revocations",
            "/v1/revocations",
            200,
            """{"who":"ada","user":"eve","key":"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}""",
            """{"who":"ada","user":"eve","node":"n2"}"""),
        Write("POST /v1/tokens", "/v1/tokens", 201, """{"who":"ada","validForSeconds":3600,"uses":1}""", """{"who":"ada","validForSeconds":1}"""),
        new("DELETE /v1/tokens/{id}", "/v1/tokens/t1a2b3c4?who=ada", 200) { BadQuery = "", BadProblem = "invalid-body" },
        Write("POST /v1/join", "/v1/join", 200, $$"""{"token":"{{ExampleCluster.JoinToken}}","name":"n4","addresses":["10.0.0.4:7101"]}""", """{"name":"n4","addresses":["10.0.0.4:7101"]}"""),
    ];

    public static OperationRow Of(string operation) => All.Single(row => row.Operation == operation);

    // The example's open fence operation would keep n2 from running services.
    private static void RunService(FakeCluster cluster)
    {
        cluster.Replace(cluster.Operations[^1] with { Phase = FenceOperationPhase.Closed });
        cluster.RunWebService();
    }

    private static void UpgradeNodes(FakeCluster cluster) =>
        (cluster.FeatureLevel, cluster.Nodes) = (12, [.. cluster.Nodes.Select(node => node with { FeatureLevel = 13 })]);

    private static OperationRow ServiceOrder(string verb, string body) =>
        Write($"POST /v1/services/{{name}}/{verb}", $"/v1/services/web/{verb}", 200, body, "{}") with { Before = RunService };

    private static void NameProcesses(FakeCluster cluster) => cluster.OnInspect = LockAnswers.WithProcesses;

    /// <summary>Every read takes <c>consistency</c>, so there is always something that can be wrong.</summary>
    private static OperationRow Read(string path, string? asked = null, string bad = "?consistency=perhaps") => new($"GET {path}", asked ?? path, 200) { BadQuery = bad };

    private static OperationRow Write(string operation, string path, int status, string body, string badBody, string problem = "invalid-body") =>
        new(operation, path, status) { Body = body, BadBody = badBody, BadProblem = problem };
}
