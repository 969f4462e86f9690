namespace Cluster.Simulation.Tests;

/// <summary>The part <c>matrix-three</c> of the full tier.</summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class MatrixOfThreeTests
{
    [Fact]
    public void No_cell_fails() => MatrixTests.AssertClean("--cells", "three", "--max-excused", "6");
}
