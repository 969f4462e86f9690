using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Goes through a node's levels in the order of a fence operation, and finds those that would succeed.</summary>
internal sealed class LevelForecast(
    ClusterState state, ClusterSettings settings, NodeId leader, Func<string, IReadOnlyList<FileDevice>> fileDevices)
{
    private const string Confirm = "make sure that it is off then, and confirm that";

    /// <param name="node">The target.</param>
    /// <param name="failure">What has happened to it.</param>
    /// <param name="silence">When the first attempt begins.</param>
    /// <param name="peer">The other of two nodes, which acts without a quorum; null for a leader's operation.</param>
    /// <returns>The levels, or why there is none.</returns>
    public (List<ExpectedFence> Fences, FailoverObstacle? NoFence) Of(
        NodeRecord node, NodeFailure failure, TimeSpan silence, NodeRecord? peer)
    {
        List<ExpectedFence> fences = [];
        FailoverObstacle? nearest = null;
        List<Level> levels = LevelsOf(node);
        levels.RemoveAll(level => peer is not null && !FailoverRules.MayRace(level.Means));
        TimeSpan time = silence + TimeSpan.FromMilliseconds(
            levels.Count == 0 ? 0 : state.Topology.DelayOf(levels[0].Ordered, node.Name).MostMs);
        foreach (Level level in levels)
        {
            TimeSpan deadline = state.Topology.DeadlineOf(level.Ordered, AttemptAction.SwitchOff, node, settings);
            if (WhyItFails(level, node, failure, peer is not null) is { } why)
            {
                // A level that fails only in this failure tells more than one that is always broken.
                nearest = nearest?.Kind == FailoverObstacle.SharedPower ? nearest : why;
                time += deadline;
                continue;
            }

            if (level.Means.HasFlag(FenceMeans.PoisonPill))
            {
                time += deadline;
            }
            else if (level.Means.HasFlag(FenceMeans.Watchdog))
            {
                TimeSpan reset = settings.Timing.LeaseBound + (node.SelfFencing * settings.Timing.ClockRateBound);
                time = reset > time ? reset : time;
            }

            NodeRecord? executor =
                peer ?? (node.Id == leader ? null : ExecutorRanking.Of(state, node, level.Ordered, leader).FirstOrDefault());
            fences.Add(new ExpectedFence(level.Ordered.Number, level.Names, executor?.Name, level.Means, time));
        }

        return (fences, fences.Count > 0 ? null : nearest ?? WithoutLevel(node, peer is not null));
    }

    /// <summary>Whether the probes leave a chance that each device of a replicated level works for some member.</summary>
    public static bool MayWork(ClusterState state, FenceLevel level, NodeRecord node) =>
        MayWork(state.PathsTo(node.Id), level.Devices) && !ReadinessRules.IsDistrusted(level, node, state.Topology);

    /// <summary>What the devices of a replicated level do.</summary>
    public static FenceMeans MeansOf(ClusterState state, FenceLevel level) => level.Devices
        .Select(name => state.Topology.FindDevice(name)!.Config)
        .Aggregate(FenceMeans.None, (means, each) => means | FailoverRules.MeansOf(each.Agent, FailoverForecast.IsFabric(each)));

    private static bool MayWork(IEnumerable<PathRecord> paths, IReadOnlyList<string> devices) => paths
        .Where(path => devices.Contains(path.Device))
        .GroupBy(path => path.Device)
        .All(ofDevice => ofDevice.Any(path => path.State is { Verdict: not PathVerdict.PathBroken, IsPassive: false }));

    private FailoverObstacle WithoutLevel(NodeRecord node, bool isOfTwo) => isOfTwo && LevelsOf(node).Count > 0
        ? FailoverRules.NoProofOfTwo
        : new(
            FailoverObstacle.NoDevice,
            $"{node.Name} has no usable fence device",
            $"add one (clusterctl device add --help), or {Confirm}");

    private FailoverObstacle? WhyItFails(Level level, NodeRecord node, NodeFailure failure, bool isOfTwo)
    {
        bool mayWork = level.Ordered.Devices.Count > 0
            ? MayWork(state, level.Ordered, node)
            : MayWork(state.FilePathsTo(node.Id), level.Names);
        if (!mayWork)
        {
            return new(
                FailoverObstacle.NoDevice,
                $"no fence device works for {node.Name}",
                $"see the result of each probe: clusterctl readiness {node.Name}");
        }

        if (FailoverRules.EvidenceOf(level.Means) == Evidence.None)
        {
            return FailoverRules.OnlyManual;
        }

        if (isOfTwo && FailoverRules.OfPair([level.Means]) is { } noProof)
        {
            return noProof;
        }

        return failure == NodeFailure.PowerLoss && level.Mortal is { } device
            ? new(
                FailoverObstacle.SharedPower,
                $"{device} would lose power with {node.Name}, and no other level proves it stopped",
                $"add a level with {(isOfTwo ? "" : "a watchdog, ")}poison pills or switched outlets, or {Confirm}")
            : null;
    }

    private List<Level> LevelsOf(NodeRecord node)
    {
        if (state.Topology.Names(node))
        {
            return
            [
                .. from level in state.Topology.LevelsOf(node)
                   let mortal = level.Devices.Select(name => state.Topology.FindDevice(name)!.Config)
                       .FirstOrDefault(each => !FailoverRules.OutlastsMachine(each.Agent, FailoverForecast.IsFabric(each)))
                   select new Level(level, level.Devices, MeansOf(state, level), mortal?.Name),
            ];
        }

        // A daemon's file need not list the devices for its own node. Its peers' probes name them.
        IEnumerable<FileDevice> devices = fileDevices(node.Name) is { Count: > 0 } own
            ? own
            : state.FilePathsTo(node.Id).Select(path => path.Device).Distinct()
                .Select((name, at) => new FileDevice(at + 1, name, null));
        return
        [
            .. devices.GroupBy(device => device.Level).Select(level => new Level(
                new FenceLevel(level.Key, []),
                [.. level.Select(device => device.Name)],
                level.Aggregate(FenceMeans.None, (means, device) => means | FailoverRules.MeansOf(device.Agent, isFabric: false)),
                level.FirstOrDefault(device => !FailoverRules.OutlastsMachine(device.Agent, isFabric: false)).Name)),
        ];
    }

    /// <param name="Ordered">As an order names it: without devices if those are in the files.</param>
    /// <param name="Names">Its devices in either case.</param>
    /// <param name="Means">What they do.</param>
    /// <param name="Mortal">One of them that loses power with the machine; null if none does.</param>
    private sealed record Level(FenceLevel Ordered, IReadOnlyList<string> Names, FenceMeans Means, string? Mortal);
}
