using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Adds a node as an operator. Its daemon then joins like any other.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record NodeAddRequest
{
    /// <summary>Who admits it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>Its name. Required; 1 to 63 of a-z A-Z 0-9 . _ -, beginning with a letter or digit.</summary>
    public string? Name { get; init; }

    /// <summary>Where the other nodes reach it, <c>host:port</c>, the preferred one first. Required, at most 8.</summary>
    public IReadOnlyList<string>? Addresses { get; init; }

    /// <summary>Its node id, which must never have been used. Default: the next free id.</summary>
    public uint? Id { get; init; }

    /// <summary>Its vote weight once it is a voter, 1 to 1000. Default: 1.</summary>
    public uint? Votes { get; init; }

    /// <summary>Whether it votes but runs no lock manager. Default: false.</summary>
    public bool? Arbiter { get; init; }

    /// <summary>Its labels, by key.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }
}
