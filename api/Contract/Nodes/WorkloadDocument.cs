namespace Cluster.Api.Contract;

/// <summary>A release of a node's pods that is not complete.</summary>
/// <param name="Operation">The fence operation that lists its steps.</param>
/// <param name="State"><c>owed</c>, <c>refused</c>, or <c>tainted</c> for a node that has rejoined.</param>
/// <param name="Obstacle">What is in the way; absent if nothing was reported.</param>
public sealed record WorkloadDocument(ulong Operation, string State, string? Obstacle = null)
{
    /// <summary>The machine is proven stopped, and its pods are not yet deleted.</summary>
    public const string Owed = "owed";

    /// <summary>The evidence does not hold for the Kubernetes Node.</summary>
    public const string Refused = "refused";

    /// <summary>The node has rejoined, and still has the taint.</summary>
    public const string Tainted = "tainted";
}
