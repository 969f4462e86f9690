using Cluster.Simulation.Raft;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

[Tier(Tier.Default)]
[CpuBound]
public sealed class SeedTests
{
    [Theory]
    [InlineData(2796)] // One of two whose disk hangs answers pings and gives no vote: it is spared three times only.
    [InlineData(5978)] // A node that left for good loses its vote by a change that is committed 16 s after it came back.
    [InlineData(81024120)] // A late order switches one of two off while the other is no member: an operator switches it on.
    [InlineData(81028790)] // A request to remove a node arrives after its machine was to be added again.
    [InlineData(81033818)] // A request to add an arbiter arrives after its machine was to be added as an ordinary node.
    [InlineData(81037214)] // An order that was lost under an earlier leader acts while two other voters are to be fenced.
    [InlineData(81063474)] // A dead leader's late heartbeat commits an operator's word from before the cold start.
    [InlineData(81063958)] // The same, among seven nodes.
    [InlineData(81072282)] // A founder that missed the bootstrap loses its vote, to be brought in with an empty log.
    [InlineData(81077888)] // A fenced voter that is to get more votes answers, and is then switched off to be removed.
    [InlineData(SeedRun.FirstWithLocks + 36)] // An order that has timed out switches one of two off while neither is a member.
    public void What_is_rare_and_allowed_is_no_violation(ulong seed)
    {
        SeedResult result = SeedRun.Run(seed, Mutant.None);
        Assert.True(result.IsClean, $"seed {seed} broke {result.Rule}: {result.What}");
    }

    [Fact]
    public void The_first_seeds_are_clean() => AssertClean(1, 6);

    [Tier(Tier.Full)]
    [Fact]
    public void Further_seeds_are_clean() => AssertClean(7, 200);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_second_run_of_a_seed_gives_the_same_trace_hash(ulong seed)
    {
        SeedResult first = SeedRun.Run(seed, Mutant.None);
        SeedResult second = SeedRun.Run(seed, Mutant.None, lines: 4_000);

        Assert.Equal(first.Hash, second.Hash);
        Assert.Equal(first.Step, second.Step);
        Assert.NotEmpty(second.Lines);
    }

    [Fact]
    public void Different_seeds_give_different_traces()
    {
        Assert.NotEqual(SeedRun.Run(1, Mutant.None).Hash, SeedRun.Run(2, Mutant.None).Hash);
    }

    [Fact]
    public void A_world_whose_machines_have_watchdogs_counts_on_them() =>
        Assert.NotEqual(0, SelfFenced().FirstOrDefault(count => count > 0));

    [Tier(Tier.Full)]
    [Fact]
    public void Worlds_whose_machines_have_watchdogs_keep_every_promise() => Assert.InRange(SelfFenced().Sum(), 3, int.MaxValue);

    [Fact]
    public void A_world_whose_devices_only_cut_machines_off_counts_on_them() =>
        Assert.NotEqual(0, CutOff().FirstOrDefault(count => count > 0));

    [Tier(Tier.Full)]
    [Fact]
    public void Worlds_whose_devices_only_cut_machines_off_keep_every_promise() =>
        Assert.InRange(CutOff().Sum(), 3, int.MaxValue);

    [Fact]
    public void Every_class_of_seeds_occurs()
    {
        SeedClass[] seen = [.. Enumerable.Range(1, 1_000).Select(seed => new SeedPlan((ulong)seed).Class).Distinct().Order()];

        Assert.Equal(Enum.GetValues<SeedClass>().Order(), [.. seen, new SeedPlan(SeedRun.WithTolerance(1)).Class]);
    }

    [Fact]
    public void Every_class_of_consensus_seeds_and_every_number_of_voters_occurs()
    {
        RaftPlan[] plans = [.. Enumerable.Range(1, 1_000).Select(seed => new RaftPlan((ulong)seed))];

        Assert.Equal([RaftSeedClass.Swarm, RaftSeedClass.Steady, RaftSeedClass.Quiet], plans.Select(plan => plan.Class).Distinct().Order());
        Assert.Equal([2, 3, 4, 5, 6, 7], plans.Select(plan => plan.Voters).Distinct().Order());
        Assert.Equal(20, plans.Max(plan => plan.Spares));
    }

    [Fact]
    public void Clock_rates_stay_within_the_bound_that_the_leases_count_on()
    {
        Assert.True(SimClock.FastestRate / SimClock.SlowestRate < new Membership.MembershipTiming().ClockRateBound);
    }

    private static void AssertClean(ulong first, ulong last)
    {
        for (ulong seed = first; seed <= last; seed++)
        {
            SeedResult result = SeedRun.Run(seed, Mutant.None);
            Assert.True(result.IsClean, $"seed {seed} broke {result.Rule}: {result.What}");
        }
    }

    private static IEnumerable<int> SelfFenced() =>
        EvenSeeds().Take(24).Select(seed => CountFenced(seed, "SELF_FENCED", guarded: true));

    private static IEnumerable<int> CutOff() =>
        EvenSeeds().Where(seed => new SeedPlan(seed).Devices.CutsOff).Take(16).Select(seed => CountFenced(seed, "FABRIC_CUT"));

    private static IEnumerable<ulong> EvenSeeds() => Enumerable.Range(1, 5_000).Select(number => 2 * (ulong)number);

    /// <summary>How many incarnations a seed, which must be clean, fences with that evidence.</summary>
    private static int CountFenced(ulong seed, string evidence, bool? guarded = null)
    {
        SeedResult result = MembershipSeedRun.Run(seed, Mutant.None, int.MaxValue, guarded);
        Assert.True(result.IsClean, $"seed {seed}: {result.Rule} {result.What}");
        return result.Lines.Count(line =>
            line.Contains("nodeFenced", StringComparison.Ordinal) && line.Contains(evidence, StringComparison.Ordinal));
    }
}
