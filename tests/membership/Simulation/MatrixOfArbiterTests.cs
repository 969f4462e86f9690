namespace Cluster.Simulation.Tests;

/// <summary>The part <c>matrix-arbiter</c> of the full tier.</summary>
[Tier(Tier.Full)]
[CpuBound]
public sealed class MatrixOfArbiterTests
{
    [Fact]
    public void No_cell_fails() => MatrixTests.AssertClean("--cells", "two-and-arbiter", "--max-excused", "8");
}
