using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A fencing plug-in compiled against a release works in the current daemon.</summary>
[Tier(Tier.Full)]
public sealed class ReleasedPlugInTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_current_daemon_probes_and_fences_through_the_released_sample_plug_in(string commit)
    {
        ReleasedBuild release = await ReleasedBuild.GetAsync(commit);
        using TemporaryFolder folder = new();
        File.Copy(release.PlugIn, Path.Combine(Directory.CreateDirectory(folder["plugins/acme"]).FullName, "acme.dll"));
        string token = folder.Secret("token", PowerSocketMock.Token);
        const string Configuration = "quorum: { votersWanted: 1 }\nfencing: { plugIns: ../plugins, onDown: off }";
        await using Node first = new(1, folder.Path, ProgramSet.Current);
        await using Node second = new(2, folder.Path, ProgramSet.Current);
        first.Configure([first], Configuration);
        await first.StartDaemonAsync();
        await first.AdmitAsync(second, Configuration);
        await using PowerSocketMock socket = new(second.Daemon!);

        JsonElement agent = await first.GetAsync("/v1/fencing/agents/acme-socket");
        Assert.Equal(["address", "port", "token", "alreadyOff"], agent.Items("parameters").Select(each => each.Text("name")));
        await first.CtlAsync(
            "device", "add", "socket", "--agent", "acme-socket", "--targets", "n2", "--who", "operator",
            "--param", "address=127.0.0.1", "--param", $"port={socket.Port}", "--param", $"token=file:{token}");
        await first.CtlAsync("device", "probe", "socket");
        Assert.Equal(["GET /state"], socket.Requests.Distinct());

        await first.CtlAsync("fence", "n2", "--kind", "off", "--reason", "test", "--who", "operator", "--yes", "--wait");

        Assert.Contains("POST /off", socket.Requests);
        Assert.Equal("fenced observed-off", (await first.GetAsync("/v1/nodes/n2")).Row("state", "evidence"));
    }
}
