using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Selects the nodes that match any of these criteria.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceTargetsDocument
{
    /// <summary>By name.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>By a regular expression that must match the whole name. Matching takes linear time, so backreferences and lookaround are not supported.</summary>
    public string? Pattern { get; init; }

    /// <summary>By labels: the nodes that have all of these.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>True: whatever the device itself lists. Only for a device.</summary>
    public bool ListedByDevice { get; init; }
}
