using System.Diagnostics.Metrics;

namespace Cluster.Fencing.Driver;

/// <summary>What this daemon's fence devices did and what its probes found, as metrics.</summary>
internal sealed class FenceMeters : IDisposable
{
    private readonly Meter _meter = new("Cluster.Fencing");
    private readonly Counter<long> _attempts;
    private readonly Histogram<double> _took;

    public FenceMeters(FenceEngine engine)
    {
        _attempts = _meter.CreateCounter<long>("cluster.fence.attempts", null, "This node's fence attempts, by action (on, off) and outcome (success, or why it failed)");
        _took = _meter.CreateHistogram<double>("cluster.fence.attempt.duration", "s", "How long fence attempts of this node took");
        _meter.CreateObservableGauge(
            "cluster.fence.path.sound", () => Paths(engine).Select(path => Of(path.Finding.IsSound ? 1 : 0, path.Source, path.Finding)), null, "1 when this node's last probe found the path to a target healthy; source is cluster, or file for the daemon's own devices");
        _meter.CreateObservableGauge(
            "cluster.fence.path.wrong",
            () => Paths(engine).Select(path => Of(
                path.Finding.Probe.Failure is FenceFailure.OffWhileRunning or FenceFailure.WrongTarget ? 1 : 0, path.Source, path.Finding)),
            null,
            "1 when a device reported its running target as off, or belongs to another machine");
        _meter.CreateObservableGauge(
            "cluster.fence.path.probe.duration",
            () => Paths(engine).Select(path => Of(path.Finding.Took.TotalSeconds, path.Source, path.Finding)),
            "s",
            "How long this node's last probe of a fencing path to a target took");
        _meter.CreateObservableGauge(
            "cluster.fence.path.age",
            () => Paths(engine).Select(path => Of(Math.Max(0, (TimeProvider.System.GetUtcNow() - path.Finding.At).TotalSeconds), path.Source, path.Finding)),
            "s",
            "How long ago this node last probed a fencing path to a target");
        _meter.CreateObservableGauge(
            "cluster.fence.device.trouble",
            () => engine.ClusterDevices.Devices.Select(device => Trouble(engine.ClusterDevices, device.Name, "cluster"))
                .Concat(engine.FileDevices.Devices.Select(device => Trouble(engine.FileDevices, device.Name, "file"))),
            null,
            "1 when this node cannot use a fence device because it is not configured as its agent needs");
    }

    public void Attempted(FenceAction action, FenceResult result, TimeSpan took)
    {
        var what = new KeyValuePair<string, object?>("action", action == FenceAction.On ? "on" : "off");
        _attempts.Add(1, what, new KeyValuePair<string, object?>("outcome", result.Succeeded ? "success" : FenceDriver.Word(result.Failure)));
        _took.Record(took.TotalSeconds, what);
    }

    public void Dispose() => _meter.Dispose();

    private static IEnumerable<(string Source, PathFinding Finding)> Paths(FenceEngine engine) =>
        engine.ClusterPaths.Findings.Select(finding => ("cluster", finding)).Concat(engine.FilePaths.Findings.Select(finding => ("file", finding)));

    private static Measurement<T> Of<T>(T value, string source, PathFinding finding)
        where T : struct => new(
            value,
            new KeyValuePair<string, object?>("device", finding.Path.Device),
            new KeyValuePair<string, object?>("node", finding.Path.Target),
            new KeyValuePair<string, object?>("source", source));

    private static Measurement<int> Trouble(FenceDeviceSet devices, string name, string source) => new(
        devices.TroubleOf(name) is null ? 0 : 1, new KeyValuePair<string, object?>("device", name), new KeyValuePair<string, object?>("source", source));
}
