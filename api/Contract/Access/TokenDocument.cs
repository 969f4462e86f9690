using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A token, without its secret, which is never stored.</summary>
public sealed record TokenDocument
{
    /// <summary>The token's id, which is not secret.</summary>
    public required string Id { get; init; }

    /// <summary>The role that it grants in the API; absent for a join token.</summary>
    public ApiRole? Role { get; init; }

    /// <summary>Who issued it.</summary>
    public required string Who { get; init; }

    /// <summary>Whether it is valid.</summary>
    public required TokenState State { get; init; }

    /// <summary>When it expires (UTC).</summary>
    public required DateTime ExpiresAt { get; init; }

    /// <summary>The number of nodes that may join with it; absent: unlimited.</summary>
    public uint? Uses { get; init; }

    /// <summary>The number of nodes that have joined with it.</summary>
    public required uint Used { get; init; }
}

/// <summary>Whether a token is valid.</summary>
[JsonConverter(typeof(KebabCaseConverter<TokenState>))]
public enum TokenState
{
    /// <summary>It is.</summary>
    Good,

    /// <summary>Its time is over.</summary>
    Expired,

    /// <summary>As many nodes as it is for were added.</summary>
    UsedUp,

    /// <summary>It was withdrawn.</summary>
    Revoked,
}

/// <summary>A token that was just issued.</summary>
/// <param name="Token">The token itself. It is returned only once: the cluster stores only a hash of its secret.</param>
/// <param name="Document">What the cluster stores about it.</param>
public sealed record IssuedToken(string Token, TokenDocument Document);

/// <summary>All tokens.</summary>
/// <param name="Tokens">By id.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record TokenList(IReadOnlyList<TokenDocument> Tokens, string? Next = null);

/// <summary>Requests a join token, or with <c>role</c> an access token for the API.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record TokenRequest
{
    /// <summary>Who issues it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The role that it grants in the API. Omit for a join token.</summary>
    public ApiRole? Role { get; init; }

    /// <summary>The access token's owner: 1 to 63 of a-z A-Z 0-9 . _ -. Recorded with every change made with it. Required with a role, and not allowed without one.</summary>
    public string? Name { get; init; }

    /// <summary>Validity in seconds, 60 to 31536000. Default: 3600.</summary>
    public int? ValidForSeconds { get; init; }

    /// <summary>The number of nodes that may join with it, 1 to 1000; 0 for unlimited. Default: 1. Not allowed with a role: an access token has no usage limit.</summary>
    public uint? Uses { get; init; }
}
