using Cluster.Benchmarks.Detection;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Scale.Rigs;

/// <summary>corosync with its default timing.</summary>
internal sealed class CorosyncRing(int size, string folder) : ScaleRig(size)
{
    /// <summary>The largest cluster that distributions support.</summary>
    public const int MaxNodes = 32;

    private readonly List<CorosyncNode> _nodes = [];

    public override int? ProcessOf(int node) => _nodes[node - 1].ProcessId;

    public override ValueTask DisposeAsync()
    {
        _nodes.ForEach(node => node.Dispose());
        return base.DisposeAsync();
    }

    protected override Task<bool> FormAsync()
    {
        // Without real-time priority: so many daemons would take the few CPUs from the kernel's network threads.
        _nodes.AddRange(Living.Select(id => new CorosyncNode(id, Path.Combine(folder, $"c{id}"), Network, "", Network.Nodes)
        {
            Command = $"setpriv --bounding-set=-sys_nice --inh-caps=-sys_nice {Programs.Find("corosync")}",
        }));
        _nodes.ForEach(node => node.Start());
        return WaitAsync(async () =>
        {
            await Task.WhenAll(_nodes.Where(node => !node.IsListening).Select(node => node.ListenAsync(CancellationToken.None)));
            return _nodes.TrueForAll(node => node.Members == _nodes.Count);
        });
    }

    protected override Task StopAsync(int node) => Task.Run(_nodes[node - 1].Kill);

    protected override long? ReportedAt(int node, int victim, long after) => _nodes[node - 1].HeardMissing(after);
}
