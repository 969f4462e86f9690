using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>The topology of the cluster's fence devices, copied from the replicated state.</summary>
/// <param name="Levels">As they were given. Shared: do not change them.</param>
/// <param name="Version">The log index of the last change; 0 before the first.</param>
/// <param name="Who">Who made that change.</param>
/// <param name="ChangedAtUnixMs">When.</param>
public sealed record KnownTopology(IReadOnlyList<TopologyLevel> Levels, ulong Version, string Who, long ChangedAtUnixMs)
{
    public static KnownTopology None { get; } = new([], 0, "", 0);
}
