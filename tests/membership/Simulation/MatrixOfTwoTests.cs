namespace Cluster.Simulation.Tests;

/// <summary>The part <c>matrix-two</c> of the full tier.</summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class MatrixOfTwoTests
{
    [Fact]
    public void No_cell_fails() => MatrixTests.AssertClean("--cells", "two", "--max-excused", "19");

    /// <summary>Of all shapes. 4.2 % of the forecasts are overtaken by a step that was under way.</summary>
    [Fact]
    public void No_forecast_is_wrong() => MatrixTests.AssertClean("--forecast", "--seed", "1", "--max-excused", "5");

    /// <summary>Of all shapes. 8.8 % of these cells are excused.</summary>
    [Fact]
    public void The_share_of_excused_cells_does_not_grow() =>
        MatrixTests.AssertClean("--sample", "600", "--seed", "1", "--max-excused", "10");
}
