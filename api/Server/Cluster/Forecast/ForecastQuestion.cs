using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>What a forecast is about. Each text is the name of a node that is listed, or null.</summary>
internal sealed record ForecastQuestion
{
    /// <summary>Only this node's failures are asked for.</summary>
    public string? Node { get; init; }

    public string? Drain { get; init; }

    public string? Maintenance { get; init; }

    public string? Leave { get; init; }

    public string? Remove { get; init; }

    /// <summary>Any other planned change.</summary>
    public Command? Write { get; init; }

    public bool HasPlan => (Drain ?? Maintenance ?? Leave ?? Remove) is not null || Write is not null;
}
