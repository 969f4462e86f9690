using Cluster.Benchmarks.Disturbance;

namespace Cluster.Benchmarks.Detection;

/// <summary>Three nodes of one system in network namespaces.</summary>
internal abstract class DetectionRig(string system, string setting, CancellationToken cancellation)
    : NamespaceRig(Nodes, withFixedArp: false, cancellation)
{
    protected const int Nodes = 3;

    public string System => system;

    public string Setting => setting;

    protected override TimeSpan Limit => TimeSpan.FromSeconds(90);

    public abstract Task StartAsync();

    /// <summary>Kills a node, waits until every survivor knows, brings it back, and waits until all is as before.</summary>
    /// <returns>Milliseconds from the kill to the event, survivor by survivor.</returns>
    /// <exception cref="TimeoutException">It did not come to pass.</exception>
    public abstract Task<double[]> KillAsync(bool leader);

    /// <summary>Does nothing for so long and looks at what was declared down.</summary>
    public abstract Task<FalseDownRow> WatchAsync(string load, TimeSpan duration);
}
