using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>What a fence device is told to be. Everything but agent and targets has a default.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceDeviceSpec
{
    /// <summary>The fencing plug-in, e.g. <c>ipmi</c>, or a program of a family, e.g. <c>exec:fence_apc</c>. Required. GET /v1/fencing/agents lists them.</summary>
    public string? Agent { get; init; }

    /// <summary>What the agent needs, by name. A secret is given as a reference (<c>file:PATH</c>, <c>env:NAME</c>, <c>credential:NAME</c>) and never in the clear.</summary>
    public IReadOnlyDictionary<string, string> Parameters { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Which nodes it can fence. Required.</summary>
    public FenceTargetsDocument? Targets { get; init; }

    /// <summary>What targets are called at the device, one name for each supply, where that differs from their names; by target.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Plugs { get; init; } = ReadOnlyDictionary<string, IReadOnlyList<string>>.Empty;

    /// <summary>The level that it makes of a target that no topology names, 1 to 9; 1 if left out.</summary>
    public int? Level { get; init; }

    /// <summary>How many milliseconds to wait before the first action of an operation.</summary>
    public long? DelayBaseMs { get; init; }

    /// <summary>In place of <see cref="DelayBaseMs"/> for single targets, by name.</summary>
    public IReadOnlyDictionary<string, long> TargetDelaysMs { get; init; } = ReadOnlyDictionary<string, long>.Empty;

    /// <summary>What the delay and the random part added to it come to at most, in milliseconds.</summary>
    public long? DelayMaxMs { get; init; }

    /// <summary>How long switching off may take, all tries included, in milliseconds; the attempt's own deadline if left out.</summary>
    public long? OffTimeoutMs { get; init; }

    /// <summary>How long switching on may take, in milliseconds; the attempt's own deadline if left out.</summary>
    public long? OnTimeoutMs { get; init; }

    /// <summary>How long a probe may take, in milliseconds; 10 s if left out.</summary>
    public long? StatusTimeoutMs { get; init; }

    /// <summary>How often an action other than switching on is tried within its time; as the cluster's settings have it if left out.</summary>
    public int? Tries { get; init; }

    /// <summary>How many actions it can carry out at once; 1 if left out.</summary>
    public int? Concurrency { get; init; }

    /// <summary>How often each of its paths is probed by each daemon, in milliseconds; as the cluster's settings have it if left out.</summary>
    public long? ProbeEveryMs { get; init; }

    /// <summary>True: neither used nor probed until it is enabled again. A level that needs it is not used either.</summary>
    public bool Disabled { get; init; }
}
