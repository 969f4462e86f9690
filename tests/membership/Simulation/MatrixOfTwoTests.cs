namespace Cluster.Simulation.Tests;

/// <summary>The part <c>matrix-two</c> of the full tier.</summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class MatrixOfTwoTests
{
    [Fact]
    public void No_cell_fails() => MatrixTests.AssertClean("--cells", "two");
}
