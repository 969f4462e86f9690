using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Decides which members are unfenced again because a shared disk has lost its reservation or a key. All are due at once: the
/// first one's reservation keeps out every member that has not registered yet.
/// </summary>
/// <remarks>
/// Only devices through which a node unfences itself count. If a switch reports a running node as off, its plug may be that of
/// a fenced node, which must stay closed.
/// </remarks>
internal sealed class LostReservations(ClusterState state)
{
    // A node is not fenced while it is being unfenced, so a repair that does not help is repeated ever more rarely.
    private static readonly TimeSpan s_firstPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_maxPause = TimeSpan.FromMinutes(16);

    private readonly SortedDictionary<NodeId, (MonotonicTime At, TimeSpan Pause)> _repairs = [];
    private LogIndex _asOf;
    private string? _loss;

    /// <summary>Whether a device through which a node unfences itself has reported that node as off while it ran.</summary>
    public static bool IsKeyLost(ClusterState state, DeviceTrust trust) =>
        trust is { Standing: DeviceStanding.StandingOffWhileRunning, IsOfFile: false } && Registers(state, trust.Device);

    /// <summary>Whether each node unfences itself through this device.</summary>
    public static bool Registers(ClusterState state, string device) =>
        state.Topology.FindDevice(device) is { Config: { UnfencesAtJoin: true, OnRunsOnTarget: true, Disabled: false } };

    /// <summary>Follows the state.</summary>
    public void Update()
    {
        if (_asOf != state.AppliedIndex)
        {
            _asOf = state.AppliedIndex;
            _loss = state.Topology.HasUnfencing ? state.Nodes.Select(LossOf).FirstOrDefault(loss => loss is not null) : null;
        }

        if (_loss is null)
        {
            _repairs.Clear();
        }
    }

    /// <summary>Why a member is to be unfenced now; null if it is not.</summary>
    public string? ReasonFor(NodeRecord node, MonotonicTime now)
    {
        if (_loss is null || node.IsArbiter || (_repairs.TryGetValue(node.Id, out var last) && now < last.At + last.Pause))
        {
            return null;
        }

        // An unfencing uses all of the node's fabric devices.
        IReadOnlyList<string> devices = state.Topology.UnfencingOf(node);
        bool mayOpenOtherPort = node.DeviceTrust.Any(trust => trust.Standing >= DeviceStanding.StandingOffWhileRunning
            && devices.Contains(trust.Device) && !Registers(state, trust.Device));
        return !mayOpenOtherPort && devices.Any(device => Registers(state, device)) ? _loss : null;
    }

    /// <summary>A member's unfencing was proposed.</summary>
    public void Proposed(NodeId node, MonotonicTime now)
    {
        TimeSpan pause = _repairs.TryGetValue(node, out var last) ? 2 * last.Pause : s_firstPause;
        _repairs[node] = (now, pause < s_maxPause ? pause : s_maxPause);
    }

    private string? LossOf(NodeRecord node)
    {
        const string Advice = "if the array has restarted, have it keep its reservations (aptpl)";
        if (state.PathsTo(node.Id).FirstOrDefault(path => path.State.Failure == AttemptFailures.NotEnforced) is { } unreserved)
        {
            return $"a disk of {unreserved.Device} lost its reservation; {Advice}";
        }

        return node.State == NodeLifeState.Up
            && node.DeviceTrust.FirstOrDefault(
                trust => IsKeyLost(state, trust) && state.Topology.UnfencingOf(node).Contains(trust.Device)) is { } lost
            ? $"a disk of {lost.Device} lost the key of {node.Name}; {Advice}"
            : null;
    }
}
