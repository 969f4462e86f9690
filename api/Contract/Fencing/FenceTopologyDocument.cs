using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The fence devices in each target's fencing levels. It overrides the devices' own levels.</summary>
/// <param name="Version">Increases with each change; 0 if it was never set.</param>
/// <param name="Who">Who made the newest change; absent at version 0.</param>
/// <param name="ChangedAt">When (UTC); absent at version 0.</param>
/// <param name="Levels">The configured entries.</param>
/// <param name="Targets">Each node's levels, as they result from the entries and the devices.</param>
public sealed record FenceTopologyDocument(
    ulong Version,
    string? Who,
    DateTime? ChangedAt,
    IReadOnlyList<FenceTopologyEntry> Levels,
    IReadOnlyList<FenceTargetLevels> Targets);

/// <summary>One level of some targets. For each node, entries by name take precedence over those by pattern, and those over entries by labels.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceTopologyEntry
{
    /// <summary>Which nodes. Required.</summary>
    public FenceTargetsDocument? Targets { get; init; }

    /// <summary>1 to 9; levels are tried in ascending order. Required.</summary>
    public int? Level { get; init; }

    /// <summary>The devices; all of them must succeed. Required.</summary>
    public IReadOnlyList<string> Devices { get; init; } = [];
}

/// <summary>The fencing levels of one node.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Source">Whether the cluster's devices apply, or those in each daemon's configuration file.</param>
/// <param name="Levels">In the order in which they are tried; empty when no device can fence it.</param>
public sealed record FenceTargetLevels(string Node, FenceDeviceSource Source, IReadOnlyList<FenceLevelDocument> Levels);

/// <summary>One fencing level of one node.</summary>
/// <param name="Level">The level's number.</param>
/// <param name="Devices">All of these must succeed.</param>
public sealed record FenceLevelDocument(int Level, IReadOnlyList<string> Devices);

/// <summary>Replaces the topology as a whole.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceTopologyRequest
{
    /// <summary>Who does it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The expected current version. Default: any version, unless If-Match gives one.</summary>
    public ulong? BasedOn { get; init; }

    /// <summary>All levels of all targets in the new topology. Required; may be empty.</summary>
    public IReadOnlyList<FenceTopologyEntry>? Levels { get; init; }
}
