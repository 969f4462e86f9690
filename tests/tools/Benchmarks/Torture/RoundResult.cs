using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>How a round ended.</summary>
internal sealed record RoundResult(bool Passes, string Text)
{
    /// <summary>It got as far as the oracle.</summary>
    public bool IsJudged { get; init; }

    /// <summary>The grants of locks and starts of the service whose order was checked.</summary>
    public int Grants { get; init; }

    public IReadOnlyList<Excuse> Excuses { get; init; } = [];
}
