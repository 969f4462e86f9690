using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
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
            IEnumerable<string> faults = names.Select(name => engine.FilePaths.FindingOf(name, node))
                .Where(path => path is { IsSound: false })
                .Select(path => $"{path!.Path.Device} {FenceDriver.Word(path.Probe.Failure)}");
            return new DrillLevel
            {
                Number = number,
                IsOfFile = true,
                Devices = { names.Select(name => new DrillDevice { Name = name, Selection = engine.FileVersionOf(name, node) }) },
                Broken = string.Join(", ", faults),
            };
        });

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

    private static FenceLevelProofDocument Of(int level, IReadOnlyList<string> devices, IEnumerable<LevelProof> proofs) => new(
        level,
        devices,
        proofs.FirstOrDefault(each => each.Level.Number == level) is { } proof ? DocumentMap.Time(proof.AtUnixMs) : null);
}
