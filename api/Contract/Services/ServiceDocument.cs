using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A service that fails over.</summary>
public sealed record ServiceDocument
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>This document's URL.</summary>
    public required string Url { get; init; }

    /// <summary>Its state in the cluster.</summary>
    public required ServiceState State { get; init; }

    /// <summary>True while no node checks, starts or stops it; absent otherwise. Its state is then pending.</summary>
    public bool? Unmanaged { get; init; }

    /// <summary>Why it is failed, blocked or waiting, or what its node lacks; absent if nothing holds it up.</summary>
    public string? Detail { get; init; }

    /// <summary>The node that holds it, or whose fencing it waits for; absent if there is none.</summary>
    public string? Node { get; init; }

    /// <summary>Whether that node's supervisor runs. Without one the service runs on, unchecked.</summary>
    public bool Supervised { get; init; }

    /// <summary>Its node, while only that has the current data of one of its DRBD resources; absent otherwise.</summary>
    public string? SoleCopy { get; init; }

    /// <summary>Why it could not fail over or is not kept apart as asked, while it runs; absent if nothing is wrong.</summary>
    public string? PlacementProblem { get; init; }

    /// <summary>What operators have asked for.</summary>
    public required ServiceDefinition Definition { get; init; }

    /// <summary>The version of the definition.</summary>
    public required ulong Version { get; init; }

    /// <summary>Who last changed the definition.</summary>
    public required string Who { get; init; }

    /// <summary>When that was (UTC).</summary>
    public required DateTime ChangedAt { get; init; }

    /// <summary>The last report of each node that has sent one.</summary>
    public required IReadOnlyList<ServiceReportDocument> Reports { get; init; }
}

/// <summary>A node's last report on a service.</summary>
/// <param name="Node">The node.</param>
/// <param name="Version">The version of the report.</param>
/// <param name="Current">False once the incarnation that sent it has left or is fenced. Only its rounds still count then.</param>
/// <param name="Condition">What was reported.</param>
public sealed record ServiceReportDocument(string Node, ulong Version, bool Current, ServiceCondition Condition);

/// <summary>The state of a service in the cluster.</summary>
[JsonConverter(typeof(KebabCaseConverter<ServiceState>))]
public enum ServiceState
{
    /// <summary>An operator has stopped it.</summary>
    Stopped,

    /// <summary>It is to run, and no node holds it yet; or it is unmanaged.</summary>
    Pending,

    /// <summary>Its node is starting or restarting it.</summary>
    Starting,

    /// <summary>All its resources run.</summary>
    Running,

    /// <summary>A node is stopping it.</summary>
    Stopping,

    /// <summary>A node that may run it is down, and not proven stopped.</summary>
    AwaitsFencing,

    /// <summary>A stop has failed.</summary>
    Blocked,

    /// <summary>It has failed on every node that could run it, and no further try has succeeded yet.</summary>
    Failed,
}
