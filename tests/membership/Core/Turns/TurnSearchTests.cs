namespace Cluster.Membership.Tests;

/// <summary>The exhaustive search of the race of two nodes, within the bounds of <c>./cluster verify --quick</c>.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class TurnSearchTests
{
    [Fact]
    public void No_two_orders_can_overlap() => Assert.All(VerifyTurns.Quick, bounds =>
    {
        (long states, object? broken) = TurnSearch.Run(bounds);

        Assert.True(broken is null, $"{broken}");
        Assert.True(states > 10_000, $"only {states} states");
    });

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(ToleranceMutations.AssumePeerAgrees)]
    [InlineData(ToleranceMutations.RenewTurnsDuringOrder)]
    [InlineData(ToleranceMutations.TurnsIgnoreClocks)]
    [InlineData(ToleranceMutations.CountTurnsFromArrival)]
    public void A_fault_in_the_agreement_is_found(ToleranceMutations mutant) =>
        Assert.StartsWith("L9: ", TurnSearch.Run(VerifyTurns.Quick[0], mutant).Broken?.Broken, StringComparison.Ordinal);
}
