using Cluster.Api.Contract;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Matrix;

/// <summary>What became of one cell.</summary>
/// <param name="Cell">The cell.</param>
/// <param name="Run">Its world.</param>
/// <param name="Judgement">The oracle's last word; null if a checker ended the world before.</param>
internal sealed record CellResult(Cell Cell, SeedResult Run, Judgement? Judgement)
{
    /// <summary>The forecast, if one was checked.</summary>
    public FailureForecastDocument? Forecast { get; init; }

    /// <summary>A step of the work that was under way has made the first forecast wrong.</summary>
    public bool IsOvertaken { get; init; }

    /// <summary>The gravest breach, or the rule of the checker that failed; null if it has passed.</summary>
    public string? Failure => Judgement is { Passes: false } ? Cell.Word(Judgement.Breaches[0].Kind) : Run.Rule;

    public override string ToString() => $"{Cell}: {Judgement?.ToString() ?? $"{Run.Rule}: {Run.What}"}";
}
