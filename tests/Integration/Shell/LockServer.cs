using System.Diagnostics;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Shell;

/// <summary>A cluster of one node, with a lockd for the lock space "default" that every user may reach.</summary>
public sealed class LockServer : IAsyncLifetime, IDisposable
{
    private const UnixFileMode Everything = (UnixFileMode)0x1FF;

    private readonly TemporaryFolder _folder = new();
    private RunningCluster? _cluster;
    private Process? _lockd;

    internal string Socket => _folder["lockd.sock"];

    internal NodeDefinition Node => _cluster!.Nodes[0];

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.StartAsync(options => options with { NodeCount = 1, WithFenceDevices = false });
        string[] arguments =
        [
            "--membership-socket", Node.MembersSocket, "--client-socket", Socket, "--listen", "127.0.0.1:0",
            "--space", "default", "--log-level", "error",
        ];
        _lockd = Process.Start(new ProcessStartInfo(ProgramPaths.Lockd, arguments) { RedirectStandardOutput = true });
        await Eventually.Holds(AcceptsAsync, "lockd to accept a client");
        File.SetUnixFileMode(_folder.Path, Everything);
        File.SetUnixFileMode(Socket, Everything);
    }

    public async ValueTask DisposeAsync()
    {
        _lockd?.Kill();
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }

        Dispose();
    }

    public void Dispose()
    {
        _lockd?.Dispose();
        if (Directory.Exists(_folder.Path))
        {
            _folder.Dispose();
        }
    }

    private async Task<bool> AcceptsAsync()
    {
        try
        {
            await using LockdClient client = await LockdClient.ConnectAsync(Socket, "default");
            return true;
        }
        catch (LockdConnectException)
        {
            return false;
        }
    }
}
