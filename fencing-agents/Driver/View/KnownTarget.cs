using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>A node as a target of fence devices, copied from the replicated state.</summary>
/// <param name="Node">The node.</param>
/// <param name="IsUp">Whether its daemon is a member now.</param>
/// <param name="IsOfCluster">Whether devices or topology of the cluster name it; otherwise those of each daemon's own file count.</param>
/// <param name="Levels">Its levels of the cluster's devices.</param>
/// <param name="Readiness">Whether it could be fenced now.</param>
/// <param name="Because">Why not; empty when it could.</param>
/// <param name="Paths">What members reported, by device and member.</param>
public sealed record KnownTarget(
    FenceNode Node,
    bool IsUp,
    bool IsOfCluster,
    IReadOnlyList<FenceLevel> Levels,
    Readiness Readiness,
    string Because,
    IReadOnlyList<KnownPath> Paths)
{
    /// <summary>What members reported of the devices in their files. Only large clusters record that.</summary>
    public IReadOnlyList<KnownPath> FilePaths { get; init; } = [];

    /// <summary>What each device has shown about it.</summary>
    public IReadOnlyList<DeviceTrust> Trust { get; init; } = [];

    /// <inheritdoc cref="SelfFencingDeadline.ExtraFor"/>
    public TimeSpan ExtraDeadline { get; init; }
}

/// <summary>What a member reported of a way to a node.</summary>
/// <param name="Device">The device.</param>
/// <param name="DeviceVersion">The version of the device that was probed.</param>
/// <param name="Reporter">The member's name.</param>
/// <param name="Sound">Whether it would work.</param>
/// <param name="Failure">A stable word; empty when sound.</param>
/// <param name="Detail">A sentence, or empty.</param>
/// <param name="SeenIdentity">What the device says it belongs to, or empty.</param>
/// <param name="AtUnixMs">When.</param>
public sealed record KnownPath(
    string Device, ulong DeviceVersion, string Reporter, bool Sound, string Failure, string Detail, string SeenIdentity, long AtUnixMs)
{
    /// <summary>Whether the device can't fence a node that hangs.</summary>
    public bool IsPassive { get; init; }
}
