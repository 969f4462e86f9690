namespace Cluster.Api.Contract;

/// <summary>What would happen if a node failed now, or after planned work.</summary>
public sealed record ForecastDocument
{
    /// <summary>The node that answered.</summary>
    public required string AnsweredBy { get; init; }

    /// <summary>True while that node has no quorum, or commits have stopped. It then forecasts nothing.</summary>
    public bool Stale { get; init; }

    /// <summary>The one of two voters that may fence first; absent outside two-node mode.</summary>
    public string? FirstTurn { get; init; }

    /// <summary>What the planned work itself does; absent if none was asked about.</summary>
    public PlanForecastDocument? Plan { get; init; }

    /// <summary>The members, ordered by id. With planned work, as they are after it.</summary>
    public required IReadOnlyList<NodeForecastDocument> Nodes { get; init; }
}

/// <summary>What planned work does.</summary>
/// <param name="Services">The services of the nodes that are drained or removed.</param>
/// <param name="Warning">The services that it stops, and the failovers that it ends; absent if there are none.</param>
public sealed record PlanForecastDocument(IReadOnlyList<ServiceForecastDocument> Services, string? Warning);

/// <summary>What would happen if one member failed.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Hang">If its machine stood still.</param>
/// <param name="Cut">If it reached no other node, while all fence devices stayed in reach.</param>
/// <param name="PowerLoss">If it lost power together with its BMC.</param>
public sealed record NodeForecastDocument(
    string Node, FailureForecastDocument Hang, FailureForecastDocument Cut, FailureForecastDocument PowerLoss);
