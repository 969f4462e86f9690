using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Fencing;

/// <summary>Joins the drills of the replicated state with the devices of this daemon's file.</summary>
internal static class DrillReadiness
{
    /// <summary>A node's levels in this daemon's file, with what its probes have against them.</summary>
    public static IEnumerable<DrillLevel> FileLevels(FenceEngine engine, string node) =>
        engine.FileDevices.Levels(node).Order().Select(number =>
        {
            string[] names =
                [.. engine.FileDevices.For(node, number).Select(device => device.Name).Order(StringComparer.Ordinal)];
            IEnumerable<string> faults = names.Select(name => FaultOf(engine, name, node)).OfType<string>();
            return new DrillLevel
            {
                Number = number,
                IsOfFile = true,
                Devices = { names.Select(name => new DrillDevice { Name = name, Selection = engine.FileVersionOf(name, node) }) },
                Broken = string.Join(", ", faults),
            };
        });

    /// <summary>The same for a drill: a level that only waits for a crash dump is broken, and comes last.</summary>
    public static async Task<List<DrillLevel>> FileLevelsToDrillAsync(
        FenceEngine engine, string node, CancellationToken cancellation)
    {
        List<DrillLevel> active = [];
        List<DrillLevel> passive = [];
        foreach (DrillLevel level in FileLevels(engine, node))
        {
            bool[] waits = await Task.WhenAll(level.Devices.Select(device => IsPassiveAsync(engine, device.Name, cancellation)))
                .ConfigureAwait(false);
            if (waits.Contains(true))
            {
                level.Broken = "it only waits for a crash dump, so drill a level that stops the node";
                passive.Add(level);
            }
            else
            {
                active.Add(level);
            }
        }

        return [.. active, .. passive];
    }

    /// <summary>Adds the node's levels, each with the date of its proof, and its newest drill.</summary>
    public static FenceReadinessDocument Add(
        FenceReadinessDocument readiness, KnownTarget target, DrillsView view, FenceEngine engine)
    {
        IEnumerable<LevelProof> proofs = view.Proofs[readiness.Node];
        IEnumerable<FenceLevelProofDocument> levels = target.IsOfCluster
            ? target.Levels.Select(level => Of(level.Number, level.Devices, proofs))
            : FileLevels(engine, readiness.Node).Select(level => Of(
                level.Number,
                [.. level.Devices.Select(device => device.Name)],
                proofs.Where(proof => proof.Level.Devices.Equals(level.Devices))));
        FenceDrillDocument? last = view.Drills.LastOrDefault(drill => drill.Node == readiness.Node);
        return readiness with { Levels = [.. levels], LastDrill = last };
    }

    private static string? FaultOf(FenceEngine engine, string device, string node) =>
        engine.FilePaths.FindingOf(device, node) is { } own
            ? own.IsSound ? null : $"{device} {FenceDriver.Word(own.Probe.Failure)}"
        : engine.FileReportsOf(device, node) is [var first, ..] all && !all.Any(path => path.Sound) ? $"{device} {first.Failure}"
        : null;

    // The agent is asked, not the probes: a daemon does not probe the paths to its own node.
    private static async Task<bool> IsPassiveAsync(FenceEngine engine, string device, CancellationToken cancellation)
    {
        try
        {
            return (await engine.FileDevices.DescribeAsync(device, cancellation).ConfigureAwait(false)).IsPassive;
        }
        catch (FenceConfigurationException)
        {
            // Its probes and attempts report that.
            return false;
        }
    }

    private static FenceLevelProofDocument Of(int level, IReadOnlyList<string> devices, IEnumerable<LevelProof> proofs) => new(
        level,
        devices,
        proofs.FirstOrDefault(each => each.Level.Number == level) is { } proof ? DocumentMap.Time(proof.AtUnixMs) : null);
}
