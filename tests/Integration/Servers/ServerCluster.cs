using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Integration.Tests.Setup;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Three servers on which the package is installed as the installation guide says.</summary>
internal sealed class ServerCluster(ServerRoom room)
{
    /// <summary>Twice the times of <c>wan</c>, because three emulated machines may share two CPUs.</summary>
    private const string Timing = "--set timing.profile=wan --set timing.heartbeatInterval=400ms --set timing.lease=8s "
        + "--set timing.electionTimeoutMin=3s --set timing.electionTimeoutMax=5s --set timing.stallThreshold=1200ms "
        + "--set timing.startupGrace=5m --set quorum.lastManStandingWindow=20s --set fencing.attemptDeadline=90s "
        + "--set timing.tolerance=0s --set fencing.rebootsMax=100000";

    public ServerRoom Room => room;

    /// <summary>Tests leave it running, and it answers the questions about the cluster.</summary>
    public Server N1 => room.Servers[0];

    public Server N2 => room.Servers[1];

    public Server N3 => room.Servers[2];

    /// <summary>Installs the package on servers that were just switched on, and waits until the cluster is healthy.</summary>
    public Task InstallAsync(string package) => FollowGuideAsync(package, commands => commands);

    /// <summary>The same for a room of two servers, in two-node mode.</summary>
    public Task InstallPairAsync(string package) => FollowGuideAsync(package, commands => commands
        .With(" n3=10.0.0.3", " --set quorum.twoNode=true --set quorum.twoNodeDelay=20s")
        .With(" n3=10.0.1.3", "").With(" n2 n3;", " n2;").With("attemptDeadline=90s", "attemptDeadline=20s"));

    private async Task FollowGuideAsync(string package, Func<string, string> adapt)
    {
        await room.RunAsync($"""
            dpkg-deb --raw-extract '{package}' package && ln -s package/usr usr
            echo {BareMachines.BmcPassword} > password
            """);
        string file = await PackAsync("");
        await Task.WhenAll(room.Servers.Select(server => AddPackageAsync(server, file)));
        string output = await room.RunAsync(adapt(ManualPage.Commands("docs/operating/install.md")[0]
            .With("--ipmi-user", $"{Timing} --ipmi-password-file password --ipmi-user")));
        Assert.Contains("Every running node with a device can be fenced", output, StringComparison.Ordinal);
        await HealthyAsync();
    }

    /// <summary>Boots one more server, and installs only the package on it.</summary>
    public async Task<Server> AddServerAsync()
    {
        Server server = await room.AddAsync();
        await AddPackageAsync(server, await PackAsync(""));
        return server;
    }

    /// <summary>
    /// Puts the package into <see cref="ServerRoom.HostFolder"/>, with a suffix on its version, and returns the file's name.
    /// It is not compressed, which would cost an emulated CPU more than the rest of an installation.
    /// </summary>
    public async Task<string> PackAsync(string suffix) => await room.RunAsync($"""
        sed -i '/^Version:/s/$/{suffix}/' package/DEBIAN/control
        file=clusterd_$(sed -n 's/^Version: //p' package/DEBIAN/control)_amd64.deb
        dpkg-deb -Znone --build package "host/$file" > /dev/null
        printf %s "$file"
        """);

    /// <summary>Waits until all nodes are up and vote, and nothing needs attention.</summary>
    public Task HealthyAsync() => ServerRoom.UntilAsync("all nodes to be up and to vote", async () =>
    {
        ClusterDocument status = await StatusAsync("await command clusterctl status >&2");
        return status.Nodes.All(node => node is { State: NodeState.Up, Voting: true });
    });

    public async Task<NodeDocument> NodeAsync(Server server) => (await StatusAsync("")).Nodes[server.Number - 1];

    /// <summary>All fence operations, the oldest first.</summary>
    public async Task<FenceOperationDocument[]> FencesAsync()
    {
        string history = await N1.RunAsync("clusterctl fence history --limit 500 --json");
        return [.. JsonSerializer.Deserialize(history, ApiJson.Default.FenceOperationPage)!.Operations.OrderBy(each => each.Id)];
    }

    public async Task<ClusterDocument> StatusAsync(string before) =>
        JsonSerializer.Deserialize(await N1.RunAsync($"{before}\nclusterctl status --json"), ApiJson.Default.ClusterDocument)!;

    private static async Task AddPackageAsync(Server server, string file)
    {
        await server.NextBootAsync();
        await server.ExpectAsync(
            $"cd {ServerRoom.HostFolder}; apt install ./{file}; systemctl is-active clusterd lockd cluster-dlmd || true",
            "\ninactive\ninactive\ninactive\n$");
    }
}
