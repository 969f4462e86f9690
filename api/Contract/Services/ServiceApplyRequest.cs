using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Defines or changes several services. If one is refused, none is changed.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ServiceApplyRequest
{
    /// <summary>Who does it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The services by name. Required. Those that it does not name stay as they are.</summary>
    public IReadOnlyDictionary<string, ServiceSpec>? Services { get; init; }

    /// <summary>Changes the resources of services that may be running. What only the former ones would stop is left.</summary>
    public bool? Force { get; init; }
}

/// <summary>The outcome of defining several services.</summary>
/// <param name="Changes">One for each service of the request, ordered by name.</param>
public sealed record ServiceChangeList(IReadOnlyList<ServiceChange> Changes);
