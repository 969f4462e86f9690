using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Revoked certificates of one node or user.</summary>
public sealed record RevocationDocument
{
    /// <summary>The node that holds them; absent for a user.</summary>
    public string? Node { get; init; }

    /// <summary>The user or gRPC client that holds them; absent for a node.</summary>
    public string? User { get; init; }

    /// <summary>The SHA-256 of the revoked public key; absent if certificates are revoked by their time of issue.</summary>
    public string? Key { get; init; }

    /// <summary>All of the holder's certificates that were issued up to this time are revoked; absent with a key.</summary>
    public DateTime? IssuedThrough { get; init; }

    /// <summary>Whether the removal of the node revoked them.</summary>
    public required bool ByRemoval { get; init; }

    /// <summary>Who revoked them.</summary>
    public required string Who { get; init; }

    /// <summary>When they were revoked.</summary>
    public required DateTime RevokedAt { get; init; }
}

/// <summary>The revocations in force.</summary>
/// <param name="Revocations">Ordered by name.</param>
/// <param name="Next">The cursor of the next page; absent on the last one.</param>
public sealed record RevocationPage(IReadOnlyList<RevocationDocument> Revocations, string? Next = null);

/// <summary>Revokes certificates of either a node or a user.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record RevocationRequest
{
    /// <summary>Who revokes them.</summary>
    public string? Who { get; init; }

    /// <summary>The node's name.</summary>
    public string? Node { get; init; }

    /// <summary>The name of the user or gRPC client.</summary>
    public string? User { get; init; }

    /// <summary>Only this key: the SHA-256 of its subjectPublicKey, in hexadecimal. Default: all issued so far.</summary>
    public string? Key { get; init; }

    /// <summary>Also revoke the tokens that the user issued, and those that were issued with them.</summary>
    public bool? RevokeTokens { get; init; }
}

/// <summary>What a revocation did to the tokens that go back to the user.</summary>
/// <param name="RevokedTokens">The ids of those that it revoked.</param>
/// <param name="ValidTokens">The ids of those that are still valid.</param>
public sealed record RevocationResult(IReadOnlyList<string> RevokedTokens, IReadOnlyList<string> ValidTokens);
