using Cluster.Integration.Tests.Release;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Shell;

/// <summary>A cluster of one node, with a lockd for the lock space "default" that every user may reach.</summary>
public sealed class LockServer : IAsyncLifetime
{
    private const UnixFileMode Everything = (UnixFileMode)0x1FF;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cluster-test-");
    private RunningCluster? _cluster;
    private Service? _lockd;

    internal string Socket => Path.Combine(_folder.FullName, "lockd.sock");

    internal NodeDefinition Node => _cluster!.Nodes[0];

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.StartAsync(options => options with { NodeCount = 1, WithFenceDevices = false });
        _lockd = Service.On(
            Node, ProgramPaths.Lockd, "--membership-socket", Node.MembersSocket, "--client-socket", Socket,
            "--listen", "127.0.0.1:0", "--space", "default", "--log-level", "error");
        await _lockd.ReadyAsync();
        File.SetUnixFileMode(_folder.FullName, Everything);
        File.SetUnixFileMode(Socket, Everything);
    }

    public async ValueTask DisposeAsync()
    {
        await (_lockd?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Delete(recursive: true);
    }
}
