using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The current programs install the share, in format 2, that a release's <c>clusterctl share</c> made.</summary>
/// <remarks>The recorded keys belong to no cluster, and the new node is never started.</remarks>
public sealed class JoiningShareTests
{
    private const string Units = "etc/systemd/system";
    private const string DropIn = $"{Units}/cluster-dlmd.service.d/override.conf";

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V080)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_share_of_a_joining_node_is_installed_with_all_its_files(string release)
    {
        using TemporaryFolder folder =
            await Recordings.UnpackAsync(release, "joining-share.tar.gz", empty => RecordAsync(release, empty));
        JsonNode share = JsonNode.Parse(await File.ReadAllTextAsync(folder["n2.share"]))!;
        JsonObject files = share["files"]!.AsObject();
        Assert.Equal(
            ["clusterd.env", "clusterd.yaml", "lockd.env", "pki/ca.crt", "pki/n2.crt", "pki/n2.key"],
            files.Select(file => file.Key).Order(StringComparer.Ordinal));

        // A share's certificate lasts a year, so the released CA renews it.
        ProgramSet programs = ProgramSet.Current;
        await programs.CtlAsync("pki", "issue", "n2", "--ca", folder["ca"], "--host", "127.0.0.2", "--out", folder["renewed"]);
        files["pki/n2.crt"] = await File.ReadAllTextAsync(folder["renewed/n2.crt"]);
        files["pki/n2.key"] = await File.ReadAllTextAsync(folder["renewed/n2.key"]);

        await programs.CtlAsync(
            "install", folder.Secret("new.share", share.ToJsonString()), "--root", folder["n2"], "--clusterd", programs.Clusterd);

        Assert.All(files, file => Assert.Equal(
            file.Value!.ToString(),
            File.ReadAllText(folder[$"n2/etc/cluster/{file.Key}"]).Replace(folder["n2"], "", StringComparison.Ordinal)));
        Assert.Equal("--address 127.0.0.2", await File.ReadAllTextAsync(folder[$"n2/{DropIn}"]));
    }

    private static async Task<string[]> RecordAsync(string release, TemporaryFolder folder)
    {
        ProgramSet programs = (await ReleasedBuild.GetAsync(release)).Programs;
        IReadOnlyList<int> ports = FreePorts.Take(2);
        await File.WriteAllTextAsync(folder["cluster.yaml"], $$"""
            cluster: {{Node.ClusterName}}
            nodes: [{ name: n1, address: "127.0.0.1:{{ports.Min()}}", watchdog: false }]
            api: { port: {{ports.Max()}} }
            settings: { timing: wan }
            """);
        await programs.CtlAsync("pki", "init", "--cluster-id", Node.ClusterName, "--days", "36500", "--out", folder["ca"]);
        await ShareTests.InitAsync(programs, folder, "sample");
        await programs.CtlAsync("install", folder["sample/n1.share"], "--root", folder["n1"], "--clusterd", programs.Clusterd);
        string configuration = folder["n1/etc/cluster/clusterd.yaml"];
        await using Service daemon = new(programs.Clusterd, folder.Path, "--config", configuration);
        await daemon.ReadyAsync();
        string[] nodes = ["--endpoint", $"unix:{folder["n1/run/cluster/api.sock"]}", "nodes", "--json"];
        await Eventually.Holds(
            async () => (await programs.CtlAsync(nodes)).Contains("\"up\"", StringComparison.Ordinal), "n1 to be up");

        // Added after the start, so that no device is opened.
        await File.AppendAllTextAsync(configuration, """
            watchdog: { device: /nonexistent/dog, timeout: 9s }
            poisonPill: { devices: [/nonexistent/disk] }
            """);
        await File.WriteAllTextAsync(folder["n1/etc/cluster/clusterd.env"], "TZ=UTC\n");
        Directory.CreateDirectory(Path.GetDirectoryName(folder[$"n1/{DropIn}"])!);
        await File.WriteAllTextAsync(folder[$"n1/{DropIn}"], "--address 127.0.0.1");
        Directory.CreateDirectory(folder[$"n1/{Units}/multi-user.target.wants"]);
        File.CreateSymbolicLink(folder[$"n1/{Units}/multi-user.target.wants/cluster-dlmd.service"], folder[$"n1/{DropIn}"]);
        await programs.CtlAsync(
            "share", $"n2=127.0.0.2:{ports.Min()}", "--ca", folder["ca"], "--root", folder["n1"], "--who", "operator");
        return [folder["ca"], folder["n2.share"]];
    }
}
