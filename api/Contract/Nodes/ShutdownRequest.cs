using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>An operator's decision to stop the whole cluster.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ShutdownRequest
{
    /// <summary>Who decides it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The cluster's id, as a typed confirmation. Required.</summary>
    public string? Cluster { get; init; }

    /// <summary>True has the answering node wait up to 30 s for a scrape by Prometheus, so that no alert is raised.</summary>
    public bool? AwaitScrape { get; init; }
}
