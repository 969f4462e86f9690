namespace Cluster.Locks.Mastering.Tests.Search;

[Tier(Tier.Default)]
[CpuBound]
public sealed class MoveSearchTests
{
    public static TheoryData<int> QuickParts => [.. Enumerable.Range(0, VerifyCommand.Quick.Count)];

    [Theory]
    [MemberData(nameof(QuickParts))]
    public void No_interleaving_breaks_an_invariant(int part)
    {
        SearchResult result = MoveSearch.Run(VerifyCommand.Quick[part]);

        TestContext.Current.TestOutputHelper?.WriteLine(result.ToString());
        Assert.True(result.Counterexample is null, result.ToString());
        Assert.True(result is { States: > 10_000, Audits: > 100 }, $"too small: {result}");
    }

    [Fact]
    public void A_link_that_is_slow_for_a_released_member_gives_a_wrong_route()
    {
        SearchResult result = MoveSearch.Run(
            new() { Moves = 2, GiveUps = 1, Requests = 1 },
            options => options with { MoveMutations = MoveMutations.TrustLateMoves });

        Assert.StartsWith("audit: wrong route", result.Counterexample?.Broken, StringComparison.Ordinal);
        Assert.Contains(result.Counterexample!.Steps, step => step.EndsWith("GiveUp", StringComparison.Ordinal));
    }

    [Tier(Tier.Shipped)]
    [Fact]
    public void A_request_that_is_redirected_wrongly_is_caught()
    {
        SearchResult result = MoveSearch.Run(
            new() { Moves = 2, Requests = 1 }, options => options with { MoveMutations = MoveMutations.RedirectAllRequests });

        Assert.StartsWith("audit: request in no queue", result.Counterexample?.Broken, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--mutant")]
    [InlineData("--mutant None")]
    [InlineData("--deep")]
    public void Wrong_usage_starts_no_search(string line) => Assert.Equal(2, VerifyCommand.Run(line.Split(' ')));
}
