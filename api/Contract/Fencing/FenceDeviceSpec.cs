using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A fence device's configuration. Everything but agent and targets has a default.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceDeviceSpec
{
    /// <summary>The fencing plug-in, e.g. <c>ipmi</c>, or one of its programs, e.g. <c>exec:fence_apc</c>. Required. GET /v1/fencing/agents lists them.</summary>
    public string? Agent { get; init; }

    /// <summary>The agent's parameters, by name. Give a secret as a reference (<c>file:PATH</c>, <c>env:NAME</c>, <c>credential:NAME</c>), never in plain text.</summary>
    public IReadOnlyDictionary<string, string> Parameters { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Which nodes it can fence. Required.</summary>
    public FenceTargetsDocument? Targets { get; init; }

    /// <summary>Each target's names at the device, one for each power supply, if they differ from the node's name.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Plugs { get; init; } = ReadOnlyDictionary<string, IReadOnlyList<string>>.Empty;

    /// <summary>Its fencing level for targets that the topology does not list, 1 to 9. Default: 1.</summary>
    public int? Level { get; init; }

    /// <summary>Delay before the first action of an operation, in milliseconds.</summary>
    public long? DelayBaseMs { get; init; }

    /// <summary>Overrides <c>delayBaseMs</c> for individual targets, by name.</summary>
    public IReadOnlyDictionary<string, long> TargetDelaysMs { get; init; } = ReadOnlyDictionary<string, long>.Empty;

    /// <summary>Upper bound on the delay plus its random part, in milliseconds.</summary>
    public long? DelayMaxMs { get; init; }

    /// <summary>Timeout for powering off, including all tries, in milliseconds. Default: the attempt's deadline.</summary>
    public long? OffTimeoutMs { get; init; }

    /// <summary>Timeout for powering on, in milliseconds. Default: the attempt's deadline.</summary>
    public long? OnTimeoutMs { get; init; }

    /// <summary>Timeout for a probe, in milliseconds. Default: 10 s, which also caps longer values.</summary>
    public long? StatusTimeoutMs { get; init; }

    /// <summary>Number of tries within an action's timeout, except for powering on. Default: the cluster's setting.</summary>
    public int? Tries { get; init; }

    /// <summary>Maximum number of concurrent actions. Default: 1.</summary>
    public int? Concurrency { get; init; }

    /// <summary>Interval at which each daemon probes each of its paths, in milliseconds. Default: the cluster's setting.</summary>
    public long? ProbeEveryMs { get; init; }

    /// <summary>True: not used or probed until it is enabled again. Levels that need it are skipped too.</summary>
    public bool Disabled { get; init; }
}
