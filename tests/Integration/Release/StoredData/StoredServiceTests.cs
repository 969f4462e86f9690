using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The current daemon and supervisor go on with the services in a release's data folder and backup.</summary>
/// <remarks>A definition that can't be read only hides its service, so nothing else would fail.</remarks>
public sealed class StoredServiceTests
{
    private const string ServicesPath = "/v1/services";

    private const string InSnapshot = """
        services:
          web:
            resources:
              - { name: site, agent: "ocf:sample:Site", parameters: { port: 8080 }, secrets: { word: "file:word" } }
            nodes: [n1]
            prefer: [n1]
            failback: true
            restarts: 5
            checkEvery: 7s
            onStopFailure: block
            noQuorum: stop
            noQuorumStopAfter: 45s
        """;

    /// <summary>Continues <see cref="InSnapshot"/> for 0.9.0 and later.</summary>
    private const string Conditions = """

            conditions: [{ name: uplink, check: /bin/true, every: 3s, timeout: 50s, fall: 4, rise: 1 }]
        """;

    private const string InLog = """
        services:
          broken:
            resources:
              - { start: /bin/false now, stop: /bin/true, check: /bin/false, startTimeout: 31s, stopTimeout: 32s }
              - { unit: sample.service, checkTimeout: 33s }
            restarts: 0
          idle:
            resources: [{ agent: "ocf:sample:Site", parameters: { port: 8081 } }]
        """;

    private const string Agent = """
        #!/bin/sh
        state=$OCF_ROOT/$OCF_RESOURCE_INSTANCE
        case $1 in
          meta-data)
            echo '<resource-agent name="Site"><parameters>'
            printf '<parameter name="%s"><content type="string"/></parameter>' port word
            echo '</parameters><actions>'
            printf '<action name="%s" timeout="40s"/>' start stop monitor
            echo '</actions></resource-agent>' ;;
          start) echo "$OCF_RESKEY_port $OCF_RESKEY_word" >"$state" ;;
          stop) rm -f "$state" ;;
          monitor) test -e "$state" || exit 7 ;;
        esac
        """;

    private const string Systemctl = """
        #!/bin/sh
        printf '%s\n' LoadState=loaded UnitFileState=disabled ActiveState=inactive ControlGroup=
        """;

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V080)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Released_services_keep_their_definitions_and_failures_and_run_again(string release)
    {
        using TemporaryFolder folder = await UnpackAsync(release);
        await using Node node = await StartAsync(folder, ProgramSet.Current);
        await AssertContentsAsync(node, folder);

        await using Service supervisor = Supervise(node, folder);

        await UntilStatesAsync(node, "broken failed, idle stopped, web running");
        Assert.Equal("8080 sample-word\n", await File.ReadAllTextAsync(folder["web.site"]));
    }

    [Tier(Tier.Full)]
    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Services_are_restored_from_a_released_backup(string release)
    {
        using TemporaryFolder folder = await UnpackAsync(release);
        Directory.Delete(folder["n1/data"], recursive: true);

        await ProgramSet.Current.CtlAsync(
            "restore", folder["cluster.backup"], "--data-dir", folder["n1/data"], "--node", "n1", "--stopped", "n1",
            "--who", "operator", "--yes", Node.ClusterName);

        await using Node node = await StartAsync(folder, ProgramSet.Current);
        await AssertContentsAsync(node, folder);
    }

    private static async Task AssertContentsAsync(Node node, TemporaryFolder folder)
    {
        JsonElement now = await node.GetAsync(ServicesPath);
        JsonElement[] services = now.Items("services");
        Assert.Equal(
            ["broken True 0", "idle False 3", "web True 5"],
            services.Select(each => each.Row("name", "definition.enabled", "definition.spec.restarts")));
        Assert.Equal("the start of command failed: exit code 1", services[0].Items("reports")[0].Text("condition.problem"));
        Assert.Empty(Stored(JsonElement.Parse(await File.ReadAllTextAsync(folder["services.json"]))).Except(Stored(now)));

        // The rest follows from the node's incarnation, which has ended.
        static IEnumerable<string> Stored(JsonElement list) => list.At("services").Leaves()
            .Where(leaf => leaf.Path.Split('.') is not ([_, "state" or "detail" or "node" or "supervised"] or [_, _, "current"]))
            .Select(leaf => $"{leaf.Path} = {leaf.Value}");
    }

    private static Task<TemporaryFolder> UnpackAsync(string release) =>
        Recordings.UnpackAsync(release, "services.tar.gz", folder => RecordAsync(release, folder));

    private static async Task<string[]> RecordAsync(string release, TemporaryFolder folder)
    {
        await using Node node = await StartAsync(folder, (await ReleasedBuild.GetAsync(release)).Programs);
        await using Service supervisor = Supervise(node, folder);
        await UntilSupervisedAsync(node);
        string first = release == ReleaseHistory.V080 ? InSnapshot : InSnapshot + Conditions;
        await node.CtlAsync("service", "apply", "-f", folder.Secret("first.yaml", first), "--who", "operator");
        await UntilStatesAsync(node, "web running");
        await StoredDataRecorder.FillUntilSnapshotAsync(node);
        await node.CtlAsync("service", "apply", "-f", folder.Secret("second.yaml", InLog), "--who", "operator");
        await UntilStatesAsync(node, "broken failed, idle running, web running");
        await node.CtlAsync("service", "stop", "idle", "--who", "operator");
        await UntilStatesAsync(node, "broken failed, idle stopped, web running");
        await File.WriteAllTextAsync(folder["services.json"], await node.GetTextAsync(ServicesPath));
        await node.CtlAsync("backup", folder["cluster.backup"]);

        // A power failure: the node keeps its claim. The deleted file names this folder, and counts only on this boot.
        await node.Daemon!.KillAsync();
        File.Delete(Path.Combine(node.DataFolder, "memberships"));
        return [node.DataFolder, folder["services.json"], folder["cluster.backup"]];
    }

    private static async Task<Node> StartAsync(TemporaryFolder folder, ProgramSet programs)
    {
        Node node = new(1, folder.Path, programs);
        try
        {
            node.Configure([node], StoredDataRecorder.Configuration());
            await node.StartDaemonAsync();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    internal static Service Supervise(Node node, TemporaryFolder folder)
    {
        Directory.CreateDirectory(folder["resource.d/sample"]);
        folder.Script("resource.d/sample/Site", Agent);
        folder.Script("systemctl", Systemctl);
        folder.Secret("word", "sample-word");
        return new Service(
            "env",
            folder.Path,
            [
                $"PATH={folder.Path}:/usr/bin:/bin", node.Programs.Clusterctl, .. node.Endpoint, "service", "supervise",
                "--membership-socket", node.MembersSocket, "--state-directory", "run", "--ocf-root", ".",
                "--secrets-directory", ".",
            ]);
    }

    internal static Task UntilSupervisedAsync(Node node) =>
        node.UntilAsync(ServicesPath, "the supervisor", list => list.Items("hosts")[0].TryGetProperty("supervisor", out _));

    private static Task<JsonElement> UntilStatesAsync(Node node, string states) => node.UntilAsync(
        ServicesPath,
        states,
        list => string.Join(", ", list.Items("services").Select(each => each.Row("name", "state"))) == states);
}
