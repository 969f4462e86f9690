using Cluster.Benchmarks.Torture;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Integration.Tests.Torture;

/// <summary>The torture's checker and its choice of rounds, without machines.</summary>
public class TortureRuleTests
{
    [Theory]
    [InlineData("n1 use a x 1,n1 use a x 1,n2 use b z 1,n2 use a y 2", null)]
    [InlineData("n1 use a x 1,n2 use a y 2,n1 use a x 1", "two-holders")]
    [InlineData("n1 use a x 1,n2 use a y 2,n2 clash a", "two-holders")]
    [InlineData("n1 use a x 2,n2 use a y 2", "token-order")]
    [InlineData("n1 use a x 2,n1 boot,n1 use a y 1", "token-order")]
    public void A_lock_has_one_holder_and_growing_tokens(string lines, string? violation) =>
        Assert.Equal(violation, Read(lines).Violation?.Split(':')[0]);

    [Theory]
    [InlineData("n1 use service x,n2 use service y,n1 use service z", false)]
    [InlineData("n1 use service x,n2 use service y,n1 use service x", true)]
    [InlineData("n1 use service x,n2 clash service", true)]
    public void The_service_has_one_copy(string lines, bool ranTwice) => Assert.Equal(ranTwice, Read(lines).ServiceRanTwice);

    [Theory]
    [InlineData("n1 idle shutdown,n1 use service x", true)]
    [InlineData("n1 idle shutdown,n1 boot,n1 use service x", false)]
    [InlineData("n1 idle drain,n2 use service x", false)]
    public void A_machine_that_was_reported_idle_does_no_work(string lines, bool isFalse) =>
        Assert.Equal(isFalse, Read(lines).FalseAnswer is not null);

    [Theory]
    [InlineData("n2 use a x 1,n1 waits a 7,n1 waits a 7", null, "a")]
    [InlineData("n1 waits a 7,n2 use a x 1,n1 waits a 7", "a", null)]
    [InlineData("n1 waits a 7,n1 use a x 1,n1 waits a 8", null, "a")]
    [InlineData("n1 waits a 7,n1 use a x 1,n2 waits a 8", null, null)]
    public void A_long_wait_is_a_lost_request_if_others_get_the_lock(string lines, string? unanswered, string? ownerless)
    {
        Journal journal = Read(lines);

        Assert.Equal(unanswered, journal.Awaited("n1", after: 2, isOvertaken: true));
        Assert.Equal(ownerless, journal.Awaited("n1", after: 2, isOvertaken: false));
    }

    [Theory]
    [InlineData("n1 fenced", true)]
    [InlineData("n1 fenced,n2 announced", true)]
    [InlineData("n2 announced", false)]
    [InlineData("n1 fenced,n2 announced,n1 fenced,n2 announced", false)]
    public void A_fence_precedes_the_work_only_until_its_first_step_has_succeeded(string lines, bool precedes) =>
        Assert.Equal(precedes, Read(lines).WasFencedBefore("n1", "n2", "announced"));

    [Fact]
    public void A_sample_has_both_engines_and_pairs_and_each_kind_of_round_can_be_replayed()
    {
        RoundPlan[] plans = Plans("--seed 7 --rounds 100");
        RoundPlan[] kinds = [.. plans.DistinctBy(plan => (plan.Engine, plan.Second == FaultKind.None))];

        Assert.Equal(4, kinds.Length);
        Assert.DoesNotContain(plans, plan => plan is { Engine: Engines.DotNext, Cell.Shape: Shape.Two });
        Assert.All(kinds, plan => Assert.Equal(plan, Assert.Single(Plans($"{plan}"))));
    }

    [Theory]
    [InlineData("--cell four")]
    [InlineData("--cell two --engine dotnext")]
    [InlineData("--with blackout")]
    [InlineData("--list --minutes 1")]
    public void A_selection_that_can_not_run_is_refused(string options) => Assert.Throws<FormatException>(() => Plans(options));

    private static RoundPlan[] Plans(string options) => [.. TortureOptions.Parse(options.Split(' ')).Plans()];

    private static Journal Read(string lines)
    {
        Journal journal = new();
        Array.ForEach(lines.Split(','), journal.Add);
        return journal;
    }
}
