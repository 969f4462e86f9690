namespace Cluster.Simulation.Tests;

/// <summary>The part <c>matrix-five</c> of the full tier.</summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class MatrixOfFiveTests
{
    [Fact]
    public void No_cell_fails() => MatrixTests.AssertClean("--cells", "five", "--max-excused", "6");
}
