using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>A fence device of the cluster, copied from the replicated state.</summary>
/// <param name="Config">As it was given. Shared: do not change it.</param>
/// <param name="Version">The log index of its last change.</param>
/// <param name="Who">Who made that change.</param>
/// <param name="ChangedAtUnixMs">When.</param>
public sealed record KnownDevice(FenceDeviceConfig Config, ulong Version, string Who, long ChangedAtUnixMs);
