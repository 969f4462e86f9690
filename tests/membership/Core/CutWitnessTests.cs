using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What node 1 finds out about links that members report.</summary>
public sealed class CutWitnessTests
{
    [Theory]
    [InlineData(new uint[] { 3 }, 3U)]
    [InlineData(new uint[] { 2 }, 2U)]
    [InlineData(new uint[] { 2, 3 }, 2U)]
    [InlineData(new uint[0], 2U)]
    public void Of_two_ends_the_one_that_a_witness_misses_gives_way(uint[] reached, uint staying)
    {
        CutDriver cuts = new();
        cuts.Join("a", 2, 3);

        cuts.Cut([2], [3]);
        Probe(cuts, reached);

        Assert.Equal([staying], cuts.NodesIn("a"));
        Assert.DoesNotContain(cuts.State.Cuts, cut => cut.From == 1);
    }

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(ToleranceMutations.None, 3U)]
    [InlineData(ToleranceMutations.IgnoreProbedPaths, 2U)]
    public void Only_the_probes_keep_a_healthy_end_with_the_higher_number(ToleranceMutations mutant, uint staying)
    {
        CutDriver cuts = new(mutant);
        cuts.Join("a", 2, 3);

        cuts.Cut([2], [3]);
        Probe(cuts, [3]);

        Assert.Equal([staying], cuts.NodesIn("a"));
    }

    [Fact]
    public void A_witness_does_not_outweigh_the_larger_side()
    {
        CutDriver cuts = new();
        cuts.Join("a", 2, 3, 4);

        cuts.Cut([2], [3, 4]);
        Probe(cuts, [2]);

        Assert.Equal([3U, 4U], cuts.NodesIn("a"));
    }

    [Theory]
    [InlineData(new uint[0], new uint[] { 2, 3 })]
    [InlineData(new uint[] { 2, 3 }, new uint[] { 1, 2, 3 })]
    public void A_lone_reporter_gives_way_if_its_daemon_misses_the_others_too(uint[] reached, uint[] staying)
    {
        CutDriver cuts = new();
        cuts.Join("a", 1, 2, 3);

        cuts.Report([1], [2, 3]);
        Probe(cuts, reached);

        Assert.Equal(staying, cuts.NodesIn("a"));
    }

    [Theory]
    [InlineData(3, true, 1)]
    [InlineData(2, true, 0)]
    [InlineData(3, false, 0)]
    public void A_link_that_both_ends_keep_reporting_is_shown_for_a_minute(int failures, bool isMutual, int shown)
    {
        CutDriver cuts = new();
        cuts.Join("a", 2, 3);
        for (int round = 0; round < failures; round++)
        {
            cuts.Report([2], [3]);
            cuts.Report([3], isMutual ? [2] : []);
            cuts.Run(2);
            cuts.Report([2, 3], []);
            cuts.Run(2);
        }

        Assert.Equal(shown, cuts.Driver.Node.FlappingLinks(cuts.Driver.Now).Count);
        Assert.Empty(cuts.Driver.Node.FlappingLinks(cuts.Driver.Now + TimeSpan.FromMinutes(1)));
    }

    [Theory]
    [InlineData(new uint[] { 3 }, 3U)]
    [InlineData(new uint[] { 2 }, 2U)]
    [InlineData(new uint[] { 2, 3 }, 2U)]
    [InlineData(new uint[0], 2U)]
    public void The_only_member_gives_way_if_a_witness_reaches_only_the_joiner(uint[] reached, uint serving)
    {
        CutDriver cuts = new();
        cuts.Join("a", 2);

        RefuseJoiner(cuts, 3);
        Probe(cuts, reached);
        cuts.Join("a", serving == 3 ? [2, 3] : [3]);

        Assert.Equal([serving], cuts.NodesIn("a"));
        Assert.DoesNotContain(cuts.State.Cuts, cut => cut.Loser == serving);
    }

    [Theory]
    [InlineData(new uint[] { 2 }, new uint[0])]
    [InlineData(new uint[] { 2, 5 }, new uint[] { 2 })]
    public void Two_joiners_outweigh_only_a_member_that_works_with_no_other(uint[] inOtherGroup, uint[] staying)
    {
        CutDriver cuts = new();
        cuts.Join("a", 2);
        cuts.Join("b", inOtherGroup);

        RefuseJoiner(cuts, 3);
        RefuseJoiner(cuts, 4);

        Assert.Equal(staying, cuts.NodesIn("a"));
        Assert.DoesNotContain(cuts.State.FindGroup("a")!.Departed, each => each.Clean);
    }

    private static void RefuseJoiner(CutDriver cuts, uint node) => cuts.Driver.Commit(
        new Command { CutReport = new() { From = node, To = 2, Endpoint = "n2:7300", JoinerEndpoint = $"n{node}:7300" } });

    // For 10 s, which outlasts the tolerance.
    private static void Probe(CutDriver cuts, uint[] reached)
    {
        for (int step = 0; step < 100; step++)
        {
            cuts.Run(0.1);
            List<CutProbe> passed = cuts.Driver.CutProbes.FindAll(probe => reached.Contains(probe.Node.Value));
            cuts.Driver.CutProbes.Clear();
            passed.ForEach(probe => cuts.Driver.Node.CutProbePassed(probe, cuts.Driver.Now));
        }
    }
}
