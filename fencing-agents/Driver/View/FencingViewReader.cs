using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>Copies the fencing part of the replicated state. Runs on the node's loop.</summary>
internal static class FencingViewReader
{
    public static FencingView Read(ClusterNode node, ClusterState state, NodeId self) => new()
    {
        Self = state.FindNode(self)?.Name ?? self.ToString(),
        SelfId = self.Value,
        Incarnation = node.Incarnation.Value,
        Applied = state.AppliedIndex.Value,
        IsReplicated = state.FeatureLevel >= FeatureLevels.Fencing,
        HasEarnedEvidence = state.FeatureLevel >= FeatureLevels.EarnedEvidence,
        Devices =
        [
            .. state.Topology.Devices.Select(
                device => new KnownDevice(device.Config, device.Version, device.Who, device.ChangedAtUnixMs)),
        ],
        Topology = new KnownTopology(
            [.. state.Topology.Entries], state.Topology.Version, state.Topology.Who, state.Topology.ChangedAtUnixMs),
        Targets = [.. state.Nodes.Select(record => Target(record, state, node.Settings))],
        ProbeEvery = node.Settings.Fencing.ProbeEvery,
        AttemptDeadline = node.Settings.Fencing.AttemptDeadline,
        Tries = node.Settings.Fencing.Tries,
    };

    /// <summary>
    /// What an order to stop the node's current incarnation would carry; null before its first join. Only probes use it:
    /// a real order also accounts for leases that were longer before a settings change.
    /// </summary>
    private static SelfFencing? GuardOf(NodeRecord record, ClusterSettings settings) => record.Incarnation == Incarnation.None
        ? null
        : new(record.Incarnation.Value, record.SelfFencing, settings.Timing.LeaseBound, settings.Timing.ClockRateBound);

    private static KnownTarget Target(NodeRecord record, ClusterState state, ClusterSettings settings)
    {
        TargetReadiness readiness = state.ReadinessOf(record.Id);
        return new KnownTarget(
            new FenceNode(record.Name)
            {
                Labels = record.Labels.ToDictionary(),
                Identities = record.Identities,
                SelfFencing = GuardOf(record, settings),
            },
            record.State == NodeLifeState.Up,
            state.Topology.Names(record),
            [.. state.Topology.LevelsOf(record)],
            readiness.Readiness,
            readiness.Because,
            [.. state.PathsTo(record.Id).Select(path => Path(path, state))])
        {
            Trust = record.DeviceTrust,
            ExtraDeadline = SelfFencingDeadline.ExtraFor(record, settings.Timing),
        };
    }

    private static KnownPath Path(PathRecord path, ClusterState state) => new(
        path.Device,
        path.State.DeviceVersion,
        state.FindNode(path.Reporter)?.Name ?? path.Reporter.ToString(),
        path.State.Verdict == PathVerdict.PathSound,
        path.State.Failure,
        path.State.Detail,
        path.State.SeenIdentity,
        path.AtUnixMs)
    {
        IsPassive = path.State.IsPassive,
    };
}
