using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>An error, as defined by RFC 9457.</summary>
public sealed record ProblemDocument
{
    /// <summary>The kind of problem, as <c>urn:cluster:problem:NAME</c>. Programs should branch on this, not on the text.</summary>
    public required string Type { get; init; }

    /// <summary>A short summary of the type.</summary>
    public required string Title { get; init; }

    /// <summary>The HTTP status.</summary>
    public required int Status { get; init; }

    /// <summary>What was asked, what is wrong and what to do.</summary>
    public required string Detail { get; init; }

    /// <summary>The requested path.</summary>
    public string? Instance { get; init; }

    /// <summary>With <c>events-trimmed</c>: events up to this position are gone; read <c>/v1/cluster</c> and continue from there.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TrimmedThrough { get; init; }

    /// <summary>With <c>internal</c>: identifies the error in the daemon's log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Trace { get; init; }
}
