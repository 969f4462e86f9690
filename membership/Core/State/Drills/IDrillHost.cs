using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What a drill may change in the replicated state, beside its own records.</summary>
internal interface IDrillHost
{
    /// <summary>Wall clock of the entry that is being applied, for people.</summary>
    long NowUnixMs { get; }

    void SetDraining(NodeRecord node, bool isDraining, string who);

    /// <summary>Opens an operation that reboots the node. A log entry opens one at most.</summary>
    FenceOperation OpenReboot(NodeRecord node, string reason, string who);

    /// <summary>Records these devices as <see cref="DeviceStanding.StandingDisproved"/> for the node.</summary>
    void Distrust(NodeRecord node, IEnumerable<DeviceKey> devices);
}
