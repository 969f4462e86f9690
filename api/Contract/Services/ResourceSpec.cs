using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>One part of a service: an OCF agent, a systemd unit, or the three commands start, stop and check.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ResourceSpec
{
    /// <summary>Its name within the service. Default: that of the agent or unit.</summary>
    public string? Name { get; init; }

    /// <summary>An OCF agent, such as <c>ocf:heartbeat:IPaddr2</c>, or just <c>IPaddr2</c>.</summary>
    public string? Agent { get; init; }

    /// <summary>A systemd unit that is not enabled.</summary>
    public string? Unit { get; init; }

    /// <summary>An absolute path and its arguments. It must exit with 0 once the resource runs.</summary>
    public IReadOnlyList<string>? Start { get; init; }

    /// <summary>Likewise. It must exit with 0 once the resource has stopped, also if it was not running.</summary>
    public IReadOnlyList<string>? Stop { get; init; }

    /// <summary>Likewise. It exits with 0 if the resource runs on this node, and with 1, 3 or 7 if it is stopped.</summary>
    public IReadOnlyList<string>? Check { get; init; }

    /// <summary>The agent's parameters, or the commands' environment variables.</summary>
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }

    /// <summary>Further ones, which each node reads itself from a reference such as <c>file:PATH</c>.</summary>
    public IReadOnlyDictionary<string, string>? Secrets { get; init; }

    /// <summary>The timeout of a start, in milliseconds. Default: what the agent advises, else 100000.</summary>
    public long? StartTimeoutMs { get; init; }

    /// <summary>The timeout of a stop, in milliseconds. Default: what the agent advises, else 100000.</summary>
    public long? StopTimeoutMs { get; init; }

    /// <summary>The timeout of a check, in milliseconds. Default: what the agent advises, else 20000.</summary>
    public long? CheckTimeoutMs { get; init; }
}
