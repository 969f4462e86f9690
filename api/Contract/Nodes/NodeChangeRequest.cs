using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Changes a node's properties; omitted fields keep their values.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record NodeChangeRequest
{
    /// <summary>Who changes it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The complete new list of its peer addresses, <c>host:port</c>, the preferred one first.</summary>
    public IReadOnlyList<string>? Addresses { get; init; }

    /// <summary>Its vote weight while it is a voter, 1 to 1000.</summary>
    public uint? Votes { get; init; }

    /// <summary>Whether it votes but runs no lock manager. Refused while its lock managers are in groups, or while it still has to be proven stopped.</summary>
    public bool? Arbiter { get; init; }

    /// <summary>Whether it is in maintenance: the cluster does not power it off automatically.</summary>
    public bool? Maintenance { get; init; }

    /// <summary>Whether it is being drained: lock managers on it are asked to leave their groups, and none may join.</summary>
    public bool? Draining { get; init; }

    /// <summary>The complete new set of its labels, by key.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }
}
