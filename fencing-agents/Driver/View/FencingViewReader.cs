using System.Runtime.InteropServices;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Copies the fencing part of the replicated state, on the node's loop. The state replaces what it changes, so a comparison of
/// references finds the nodes that must be copied again. After a commit that changes none, the view keeps its lists and plans.
/// </summary>
/// <param name="fileLevels">By a node's name, the devices of each of its levels in this daemon's file.</param>
internal sealed class FencingViewReader(Func<string, IEnumerable<DeviceKey[]>> fileLevels)
{
    private readonly List<(Source Source, KnownTarget Copy)> _targets = [];
    private FenceDeviceRecord[] _devices = [];
    private (ClusterSettings? Settings, uint Level, ulong Topology, Incarnation Own, ClusterConfiguration? Voters) _basis;
    private FencingView? _view;

    public FencingView Read(ClusterNode node, ClusterState state, NodeId self)
    {
        var basis = (node.Settings, state.FeatureLevel, state.Topology.Version, node.Incarnation, state.Configuration);
        bool hasChanged = FollowTargets(state, node.Settings) || _basis != basis;
        if (hasChanged || _view is null || !state.Topology.Devices.SequenceEqual(_devices))
        {
            _basis = basis;
            _devices = [.. state.Topology.Devices];

            // Until it has joined, a daemon knows neither the feature level nor the probers, and leaves the devices alone.
            bool hasPlans = ProbePlan.Applies(state)
                || (node.Incarnation == Incarnation.None && state.Nodes.Count > ProbeAssignment.ProbersOfATarget + 1);
            _view = Copy(node, state, self) with
            {
                Plan = hasPlans ? ProbePlan.For(state, self) : null,
                FilePlan = hasPlans ? ProbeAssignment.OfFile(state, fileLevels).PlanOf(self) : null,
            };
        }

        return _view with { Applied = state.AppliedIndex.Value };
    }

    /// <returns>Whether any has changed.</returns>
    private bool FollowTargets(ClusterState state, ClusterSettings settings)
    {
        bool hasChanged = _targets.Count != state.Nodes.Count;
        CollectionsMarshal.SetCount(_targets, state.Nodes.Count);
        foreach ((int at, NodeRecord record) in state.Nodes.Index())
        {
            Source source = new(
                (record, record.State, record.Incarnation, record.IsSuspect && record.IsMaintained),
                (record.SelfFencing, settings.Timing, SelfFencingDeadline.ExtraFor(record, settings.Timing)),
                record.Identities,
                record.DeviceTrust,
                state.Topology.LevelsOf(record),
                state.ReadinessOf(record.Id),
                (state.PathsTo(record.Id), state.FilePathsTo(record.Id)));
            if (_targets[at].Source != source)
            {
                _targets[at] = (source, Target(record, state, settings));
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    private FencingView Copy(ClusterNode node, ClusterState state, NodeId self) => new()
    {
        Self = state.FindNode(self)?.Name ?? self.ToString(),
        SelfId = self.Value,
        Incarnation = node.Incarnation.Value,
        IsReplicated = state.FeatureLevel >= FeatureLevels.Fencing,
        HasEarnedEvidence = state.FeatureLevel >= FeatureLevels.EarnedEvidence,
        Devices =
        [
            .. state.Topology.Devices.Select(
                device => new KnownDevice(device.Config, device.Version, device.Who, device.ChangedAtUnixMs)),
        ],
        Topology = new KnownTopology(
            [.. state.Topology.Entries], state.Topology.Version, state.Topology.Who, state.Topology.ChangedAtUnixMs),
        Targets = [.. _targets.Select(target => target.Copy)],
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
            FilePaths = [.. state.FilePathsTo(record.Id).Select(path => Path(path, state))],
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

    /// <summary>All that a node's copy and the plans depend on. A change of its labels gives it new levels.</summary>
    private readonly record struct Source(
        (NodeRecord Record, NodeLifeState State, Incarnation Incarnation, bool IsAway) Node,
        (TimeSpan Timeout, MembershipTiming Timing, TimeSpan Extra) Watchdog,
        object Identities,
        object Trust,
        object Levels,
        TargetReadiness Readiness,
        (object OfCluster, object OfFiles) Paths);
}
