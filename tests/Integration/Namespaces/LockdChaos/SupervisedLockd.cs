using System.Collections.Concurrent;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>The lockd of one node, restarted after every exit.</summary>
internal sealed class SupervisedLockd : IAsyncDisposable
{
    private static readonly TimeSpan s_restartDelay = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stop = new();
    private readonly List<NodeProcess> _started = [];
    private readonly Task _supervising;
    private volatile NodeProcess _current;

    public SupervisedLockd(NodeDefinition node)
    {
        Node = node;
        _current = Start();
        _supervising = Task.Run(SuperviseAsync);
    }

    public NodeDefinition Node { get; }

    public string Log => Path.Combine(Node.Folder, "lockd.log");

    /// <summary>The newest process, which may have exited.</summary>
    public NodeProcess Current => _current;

    /// <summary>How many of its processes have printed <c>ready</c>.</summary>
    public int Starts => File.ReadLines(Log).Count(line => line == "ready");

    public ConcurrentQueue<int> ExitCodes { get; } = [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _supervising.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _started.ForEach(process => process.Dispose());
        _stop.Dispose();
    }

    private async Task SuperviseAsync()
    {
        while (true)
        {
            ExitCodes.Enqueue(await _current.ExitAsync(_stop.Token));
            await Task.Delay(s_restartDelay, _stop.Token);
            _current = Start();
        }
    }

    private NodeProcess Start()
    {
        NodeProcess process = new(
            Node, Log, Node.Lockd("--networks", "all", "--space", LocalCluster.UserSpaceSpace, "--evidence", "ObservedOff"));
        _started.Add(process);
        return process;
    }
}
