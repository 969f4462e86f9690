using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>An ordered list of resources that runs on one node at a time. Answers have most defaults filled in.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ServiceSpec
{
    /// <summary>They start in this order, and stop in reverse. Required, 1 to 32.</summary>
    public IReadOnlyList<ResourceSpec>? Resources { get; init; }

    /// <summary>The nodes that may run it. Default: all that run a supervisor.</summary>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>The nodes that are tried first, in this order.</summary>
    public IReadOnlyList<string>? Prefer { get; init; }

    /// <summary>
    /// The services with which it shares no node. Answers have them in the definition's <c>apart</c>. A PUT without this key
    /// keeps them, and one with an empty list removes them.
    /// </summary>
    public IReadOnlyList<string>? Apart { get; init; }

    /// <summary>Whether it moves to a more preferred node as soon as that can run it. Default: false.</summary>
    public bool? Failback { get; init; }

    /// <summary>How often it is restarted on a node before it moves; ten healthy minutes reset the count. Default: 3.</summary>
    public int? Restarts { get; init; }

    /// <summary>The pause between two rounds of checks, in milliseconds. Default: 10000.</summary>
    public long? CheckEveryMs { get; init; }

    /// <summary>What follows a stop that fails or times out. Default: fence.</summary>
    public StopFailurePolicy? OnStopFailure { get; init; }

    /// <summary>What its node does without quorum. Default: keep.</summary>
    public ServiceQuorumPolicy? NoQuorum { get; init; }

    /// <summary>With the policy stop, how long it runs without quorum, in milliseconds. Default: 30000.</summary>
    public long? NoQuorumStopAfterMs { get; init; }

    /// <summary>Whether it is tried again after it has failed on all its nodes. Absent means true.</summary>
    public bool? Retry { get; init; }

    /// <summary>Whether it leaves a node on which the interface of an address has no carrier. Absent means true.</summary>
    public bool? FollowCarrier { get; init; }

    /// <summary>What a node must meet in order to take it; at most 8.</summary>
    public IReadOnlyList<ConditionSpec>? Conditions { get; init; }

    /// <summary>Creates a new service without starting it. It is not stored, and has no effect on one that exists.</summary>
    public bool? Stopped { get; init; }
}

/// <summary>What follows a stop that fails or times out. Either way the stop is retried, and the service stays claimed.</summary>
[JsonConverter(typeof(KebabCaseConverter<StopFailurePolicy>))]
public enum StopFailurePolicy
{
    /// <summary>The node is fenced.</summary>
    Fence,

    /// <summary>The service waits for an operator.</summary>
    Block,
}

/// <summary>What a node without quorum does with a service that it holds. Under neither policy does it start anything.</summary>
[JsonConverter(typeof(KebabCaseConverter<ServiceQuorumPolicy>))]
public enum ServiceQuorumPolicy
{
    /// <summary>It keeps running until the node is fenced.</summary>
    Keep,

    /// <summary>It stops after a timeout, and starts again when quorum is back.</summary>
    Stop,
}
