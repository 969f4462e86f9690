using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Transport.Security;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Integration.Tests.Release;

/// <summary>The current programs use the shares and the CA that a release's <c>clusterctl init</c> made, and its input.</summary>
/// <remarks>The recorded keys belong to no cluster. No daemon is started, so nothing connects to these addresses.</remarks>
public sealed class ShareTests
{
    private const string Description = """
        cluster: sample
        nodes:
          - { name: n1, addresses: [127.0.0.1, "127.0.1.1:7101"], votes: 2, labels: { rack: a }, identities: [sample-machine] }
          - { name: n2, address: 127.0.0.2, id: 5 }
          - { name: q, address: 127.0.0.3, arbiter: true, absent: true, watchdog: false }
        port: 7110
        engine: built-in
        settings: { timing: wan, quorum: { waitForAll: true } }
        lockd: { port: 7310, spaces: [orders], options: [--late-holder, fence] }
        api: { port: 7210, remote: true }
        daemon: { logFormat: json }
        fencing: fencing.yaml
        """;

    private const string Fencing = """
        devices:
          - name: bmc-n1
            agent: ipmi
            targets: [n1]
            parameters: { address: 127.0.2.1, user: fencer, password: "file:secrets/ipmi" }
            offTimeout: 40s
            tries: 2
          - { name: by-hand, agent: manual, targets: [n1, n2], level: 2 }
        topology:
          - { targets: [n1], levels: { 1: [bmc-n1], 2: [by-hand] } }
        """;

    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V070)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_share_is_installed_with_all_its_files(string release)
    {
        using TemporaryFolder folder = await UnpackAsync(release);
        JsonNode share = JsonNode.Parse(await File.ReadAllTextAsync(folder["sample/n1.share"]))!;
        JsonObject files = share["files"]!.AsObject();
        Assert.Equal(
            ["clusterd.yaml", "fencing.yaml", "lockd.env", "pki/ca.crt", "pki/n1.crt", "pki/n1.key", "secrets/ipmi"],
            files.Select(file => file.Key).Order(StringComparer.Ordinal));

        // A share's certificate lasts a year, so it is checked as of its first day, and then renewed by the released CA.
        AssertValidWhenIssued(files, folder);
        await ProgramSet.Current.CtlAsync(
            "pki", "issue", "n1", "--ca", folder["ca"], "--host", "127.0.0.1", "--out", folder["renewed"]);
        files["pki/n1.crt"] = await File.ReadAllTextAsync(folder["renewed/n1.crt"]);
        files["pki/n1.key"] = await File.ReadAllTextAsync(folder["renewed/n1.key"]);

        await ProgramSet.Current.CtlAsync(
            "install", folder.Secret("n1.share", share.ToJsonString()), "--root", folder["root"],
            "--clusterd", ProgramSet.Current.Clusterd);

        Assert.All(files, file => Assert.Equal(
            file.Value!.ToString(),
            File.ReadAllText(folder[$"root/etc/cluster/{file.Key}"]).Replace(folder["root"], "", StringComparison.Ordinal)));
        Assert.Equal("sample-password", (await File.ReadAllTextAsync(folder["root/etc/cluster/secrets/ipmi"])).Trim());
        await Command.RunAsync(ProgramSet.Current.Clusterd, "--config", folder["root/etc/cluster/clusterd.yaml"], "--check");
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_description_and_CA_give_shares_for_the_same_nodes(string release)
    {
        using TemporaryFolder folder = await UnpackAsync(release);

        await InitAsync(ProgramSet.Current, folder, "again");

        foreach (string node in (string[])["n1", "n2", "q"])
        {
            JsonElement before = JsonElement.Parse(await File.ReadAllTextAsync(folder[$"sample/{node}.share"]));
            JsonElement now = JsonElement.Parse(await File.ReadAllTextAsync(folder[$"again/{node}.share"]));
            Assert.Equal(before.Row("cluster", "node", "id", "host"), now.Row("cluster", "node", "id", "host"));
            Assert.Empty(FilesOf(before).Keys.Except(FilesOf(now).Keys));
            Assert.Equal(FilesOf(before)["pki/ca.crt"], FilesOf(now)["pki/ca.crt"]);
        }

        static Dictionary<string, string> FilesOf(JsonElement share) =>
            share.Members("files").ToDictionary(file => file.Name, file => file.Value.ToString());
    }

    internal static Task<TemporaryFolder> UnpackAsync(string release) =>
        Recordings.UnpackAsync(release, "shares.tar.gz", folder => RecordAsync(release, folder));

    /// <returns>What it prints as JSON.</returns>
    internal static Task<string> InitAsync(ProgramSet programs, TemporaryFolder folder, string output) => programs.CtlAsync(
        "init", "-f", folder["cluster.yaml"], "--ca", folder["ca"], "--out", folder[output], "--clusterd", programs.Clusterd,
        "--json");

    private static async Task<string[]> RecordAsync(string release, TemporaryFolder folder)
    {
        ProgramSet programs = (await ReleasedBuild.GetAsync(release)).Programs;
        await File.WriteAllTextAsync(folder["cluster.yaml"], Description);
        await File.WriteAllTextAsync(folder["fencing.yaml"], Fencing);
        Directory.CreateDirectory(folder["secrets"]);
        folder.Secret("secrets/ipmi", "sample-password");
        await programs.CtlAsync("pki", "init", "--cluster-id", Node.ClusterName, "--days", "36500", "--out", folder["ca"]);
        await InitAsync(programs, folder, "sample");
        return [folder["cluster.yaml"], folder["fencing.yaml"], folder["secrets"], folder["ca"], folder["sample"]];
    }

    private static void AssertValidWhenIssued(JsonObject files, TemporaryFolder folder)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(files["pki/n1.crt"]!.ToString());
        PeerCredentials credentials = PeerCredentials.Load(
            new PeerTlsFiles(Extract("ca.crt"), Extract("n1.crt"), Extract("n1.key")),
            new PeerName(Node.ClusterName, "n1"),
            new FakeTimeProvider(certificate.NotBefore.ToUniversalTime().AddDays(1)));
        Assert.Equal(certificate.NotAfter.ToUniversalTime(), credentials.NotAfter.UtcDateTime);

        string Extract(string name) => folder.Secret(name, files[$"pki/{name}"]!.ToString());
    }
}
