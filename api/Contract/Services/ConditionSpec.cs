using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>What a node needs in order to run a service: a command, a unit, a link or a host. It is only checked.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ConditionSpec
{
    /// <summary>Its name in messages. Default: that of the program, unit or link, else <c>ping</c>.</summary>
    public string? Name { get; init; }

    /// <summary>An absolute path and its arguments. It must exit with 0.</summary>
    public IReadOnlyList<string>? Check { get; init; }

    /// <summary>A systemd unit that must be active.</summary>
    public string? Unit { get; init; }

    /// <summary>A network interface that must have a carrier.</summary>
    public string? Link { get; init; }

    /// <summary>1 to 8 hosts, of which one must answer an ICMP echo request.</summary>
    public IReadOnlyList<string>? Ping { get; init; }

    /// <summary>The interval of its checks, in milliseconds. Default: 2000.</summary>
    public long? EveryMs { get; init; }

    /// <summary>The timeout of a check, in milliseconds, at most 60000. Default: 5000.</summary>
    public long? TimeoutMs { get; init; }

    /// <summary>After how many failed checks in a row it is no longer met. Default: 3.</summary>
    public int? Fall { get; init; }

    /// <summary>After how many passed checks in a row it is met again. Default: 2.</summary>
    public int? Rise { get; init; }
}
