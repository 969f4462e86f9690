using Cluster.Integration.Tests.Setup;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Servers;

/// <summary>
/// One <see cref="ServerCluster"/> that serves many tests, because its installation costs more than most of them. After a failure
/// the next test gets a new one. <c>CLUSTER_SERVER_PACKAGE</c> names a package to install instead of this checkout's.
/// </summary>
public sealed class SharedServers(DebianPackage package) : IAsyncDisposable
{
    private ServerCluster? _cluster;

    internal ServerImage Image { get; init; } = ServerImage.Debian12;

    public async ValueTask DisposeAsync()
    {
        if (_cluster is { } cluster)
        {
            _cluster = null;
            await cluster.Room.DisposeAsync();
        }
    }

    /// <summary>Runs a test, and checks that the cluster is healthy afterwards, and which nodes were fenced meanwhile.</summary>
    /// <param name="test">It must undo what would disturb another test.</param>
    /// <param name="fenced">The nodes that the test has fenced. They are enumerated after it.</param>
    internal async Task RunAsync(Func<ServerCluster, Task> test, params IEnumerable<string> fenced)
    {
        try
        {
            ServerCluster cluster = _cluster ?? await InstallAsync();
            int before = (await cluster.FencesAsync()).Length;
            await test(cluster);
            await cluster.HealthyAsync();
            Assert.Equal(fenced, (await cluster.FencesAsync()).Skip(before).Select(operation => operation.Node).Distinct());
        }
        catch when (_cluster is { Room: var room })
        {
            room.Log(string.Concat(await Task.WhenAll(room.Servers.Select(server => server.LogsAsync()))));
            await DisposeAsync();
            throw;
        }
    }

    private async Task<ServerCluster> InstallAsync()
    {
        ServerRoom.Require(Image);
        string file = await PackageAsync(package);
        _cluster = new(await ServerRoom.StartAsync(3, image: Image));
        await _cluster.InstallAsync(file);
        return _cluster;
    }

    internal static async Task<string> PackageAsync(DebianPackage package)
    {
        if (Environment.GetEnvironmentVariable("CLUSTER_SERVER_PACKAGE") is { Length: > 0 } file)
        {
            file = Path.GetFullPath(file, RepositoryLayout.Root);
            Assert.True(File.Exists(file), $"CLUSTER_SERVER_PACKAGE: there is no file {file}");
            return file;
        }

        bool onlyLinks = Environment.GetEnvironmentVariable("CLUSTER_PACKAGE") == "development";
        Assert.SkipWhen(onlyLinks, "servers can't install the development builds");
        return await package.GetAsync();
    }
}

[CollectionDefinition(nameof(SharedServers))]
public sealed class SharedServersCollection : ICollectionFixture<SharedServers>;
