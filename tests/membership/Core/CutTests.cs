using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A cut between members: which side gives way, when, and how it returns.</summary>
public sealed class CutTests
{
    [Theory]
    [InlineData(new uint[] { 2 }, new uint[] { 3 })]
    [InlineData(new uint[] { 1, 2 }, new uint[] { 3, 4 })]
    [InlineData(new uint[] { 2, 5 }, new uint[] { 3, 4 })]
    [InlineData(new uint[] { 3, 4, 5 }, new uint[] { 1, 2 })]
    public void One_entry_takes_the_same_side_out_of_all_groups_after_the_tolerance(uint[] staying, uint[] losing)
    {
        CutDriver cuts = new();
        cuts.Join("a", [.. staying, .. losing]);
        cuts.Join("b", [.. losing, .. staying]);
        cuts.Join("c", [.. losing, staying[0]]);
        cuts.Join("local", losing);
        cuts.Cut(staying, losing);

        cuts.Run(5.9);
        GroupRecord group = cuts.State.FindGroup("b")!;
        Assert.Contains(cuts.State.StallOf(group)!.Member.Node.Value, losing);
        cuts.Run(0.4);

        Assert.Equal(staying, cuts.NodesIn("a"));
        Assert.Equal(staying, cuts.NodesIn("b"));
        Assert.Equal([staying[0]], cuts.NodesIn("c"));
        Assert.Equal(losing, cuts.NodesIn("local"));
        Assert.Equal(GroupPhase.Stopped, group.Phase);
        Assert.All(group.Departed, each => Assert.False(each.Clean));
        Assert.Single(cuts.Driver.Proposed, each => each.CutResolve is not null);
        Assert.Empty(cuts.Fenced);
    }

    [Theory]
    [InlineData(ToleranceMutations.None, 3)]
    [InlineData(ToleranceMutations.RushShortCut, 2)]
    public void Cuts_within_the_tolerance_cost_nothing(ToleranceMutations mutant, int members)
    {
        CutDriver cuts = new(mutant);
        cuts.Join("a", 2, 3, 4);
        for (int round = 0; round < 3; round++)
        {
            cuts.Cut([2], [3]);
            cuts.Run(5.8);
            cuts.Report([2, 3], []);
            cuts.Run(0.3);
        }

        Assert.Equal(members, cuts.NodesIn("a").Length);
    }

    [Theory]
    [InlineData(ToleranceMutations.None, 2)]
    [InlineData(ToleranceMutations.BelieveOneEndOfCut, 1)]
    public void A_member_that_stalls_does_not_cost_its_reporter_its_place(ToleranceMutations mutant, int members)
    {
        CutDriver cuts = new(mutant);
        cuts.Join("a", 2, 3);

        cuts.Report([3], [2]);
        cuts.Run(20);

        Assert.Equal(members, cuts.NodesIn("a").Length);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(ToleranceMutations.None, true)]
    [InlineData(ToleranceMutations.BelieveRestOfCut, false)]
    public void The_last_reports_of_a_cut_that_has_ended_cost_no_healthy_member_its_place(ToleranceMutations mutant, bool stays)
    {
        CutDriver cuts = new(mutant);
        cuts.Join("a", 2, 3, 4, 5);
        cuts.Cut([2], [3, 4, 5]);
        cuts.Run(5.5);

        cuts.Report([2], [5]);
        cuts.Run(2.5);
        cuts.Report([2, 3, 4, 5], []);
        cuts.Run(10);

        Assert.Equal(stays ? [2U, 3U, 4U, 5U] : [2U, 3U, 4U], cuts.NodesIn("a"));
    }

    [Fact]
    public void Reports_that_come_and_go_delay_the_resolution_of_a_lasting_cut_by_three_seconds_at_most()
    {
        CutDriver cuts = new();
        cuts.Join("a", 2, 3, 4, 5);
        cuts.Cut([2], [3]);

        for (int round = 0; round < 19; round++)
        {
            cuts.Report([4], round % 2 == 0 ? [5] : []);
            cuts.Run(0.5);
        }

        Assert.Equal([2U, 4U, 5U], cuts.NodesIn("a"));
    }

    // Two members also wait for a witness.
    [Theory]
    [InlineData(new uint[] { 2, 3, 4 }, 3)]
    [InlineData(new uint[] { 2, 3 }, 5.5)]
    public void The_count_outlasts_a_suspicion_and_a_change_of_term_but_both_ends_must_be_heard(uint[] members, double wait)
    {
        CutDriver cuts = new(tolerance: 30);
        cuts.Join("a", members);
        cuts.Report([2], [3]);
        cuts.Run(29, 2, 4, 5);

        cuts.Driver.Log.Lead(cuts.Driver.Now, term: 3);
        cuts.Report([3], [2]);
        cuts.Run(wait);
        Assert.Equal(members, cuts.NodesIn("a"));
        cuts.Run(1);

        Assert.Equal(members.Except([3U]), cuts.NodesIn("a"));
    }

    [Fact]
    public void A_resolution_is_refused_if_the_link_has_returned()
    {
        CutDriver cuts = new();
        cuts.Join("a", 2, 3);
        cuts.Cut([2], [3]);
        cuts.Report([2], []);

        cuts.Driver.Commit(new Command { CutResolve = new() { Losers = { 3 } } });

        Assert.Equal([2U, 3U], cuts.NodesIn("a"));
        Assert.Empty(cuts.State.Cuts);
    }

    [Theory]
    [InlineData(ToleranceMutations.None, 1)]
    [InlineData(ToleranceMutations.RejoinAcrossCut, 2)]
    public void No_join_crosses_a_cut_that_lasts_also_after_a_snapshot(ToleranceMutations mutant, int members)
    {
        CutDriver cuts = Resolved(mutant);
        cuts.Driver.Restore(cuts.State.AppliedIndex.Value, cuts.State.Save());

        cuts.Join("a", 2);
        cuts.Join("new", 1, 2);
        cuts.Join("other", 2, 1);

        Assert.All(cuts.State.Groups, group => Assert.Equal(members, group.Members.Count));
    }

    [Fact]
    public void An_empty_group_changes_sides_only_by_a_drain()
    {
        CutDriver cuts = Resolved();
        cuts.Leave("a", cuts.State.FindGroup("a")!.Members.Single().Member.Id);

        cuts.Join("a", 2);
        Assert.Empty(cuts.NodesIn("a"));
        cuts.Driver.Commit(new Command { NodeConfigure = new() { Node = 1, Draining = true, Who = "ann" } });
        cuts.Join("a", 2);

        Assert.Equal([2U], cuts.NodesIn("a"));
    }

    [Fact]
    public void A_cut_ends_when_both_directions_are_open()
    {
        CutDriver cuts = Resolved();
        cuts.Run(2);
        CutProbe probe = cuts.Driver.CutProbes[^1];
        Assert.Equal((new NodeId(2), "n2:7300", false), (probe.Node, probe.Endpoint, probe.MustAccept));

        cuts.Driver.Node.CutProbePassed(probe, cuts.Driver.Now);
        cuts.Run(0.1);
        cuts.Join("a", 2);
        Assert.Equal([1U], cuts.NodesIn("a"));
        cuts.Driver.Commit(new Command { CutReport = new() { From = 2, To = 1, Endpoint = "n1:7300", IsOpen = true } });
        cuts.Join("a", 2);

        Assert.Equal([1U, 2U], cuts.NodesIn("a"));
        Assert.Empty(cuts.State.Cuts);
    }

    [Fact]
    public void A_cut_ends_when_its_lock_manager_answers_at_another_endpoint()
    {
        CutDriver cuts = Resolved();
        cuts.Port = 7400;
        cuts.Join("a", 2);
        Assert.Equal([1U], cuts.NodesIn("a"));
        cuts.Driver.Commit(new Command { CutReport = new() { From = 2, To = 1, Endpoint = "n1:7300", IsOpen = true } });

        cuts.Join("a", 2);
        cuts.Run(2);
        CutProbe probe = cuts.Driver.CutProbes[^1];
        cuts.Driver.Node.CutProbePassed(probe, cuts.Driver.Now);
        cuts.Run(0.1);

        Assert.Equal(("n2:7400", true), (probe.Endpoint, probe.MustAccept));
        Assert.Empty(cuts.State.Cuts);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_silent_endpoint_is_given_up_with_its_group_or_by_a_drain(bool drains)
    {
        CutDriver cuts = Resolved();
        cuts.Leave("a", cuts.State.FindGroup("a")!.Members.Single().Member.Id);
        cuts.Run(2);
        Assert.Contains(cuts.State.Cuts, cut => cut.From == 1);

        cuts.Driver.Commit(drains
            ? new Command { NodeConfigure = new() { Node = 2, Draining = true, Who = "ann" } }
            : new Command { GroupForget = new() { Groups = { "a" } } });
        cuts.Run(2);

        Assert.DoesNotContain(cuts.State.Cuts, cut => cut.From == 1);
    }

    [Fact]
    public void A_joiner_does_not_cost_the_only_member_its_locks()
    {
        CutDriver cuts = new();
        cuts.Join("a", 3);
        cuts.Acknowledges = false;
        cuts.Join("a", 2);

        cuts.Cut([2], [3]);
        cuts.Run(7);

        Assert.Equal([3U], cuts.NodesIn("a"));
    }

    [Fact]
    public void A_node_that_has_given_way_does_so_again()
    {
        CutDriver cuts = Resolved();
        cuts.Join("b", 2, 3);

        cuts.Cut([2], [3]);
        cuts.Run(7);

        Assert.Equal([3U], cuts.NodesIn("b"));
    }

    [Theory]
    [InlineData(true, true, new uint[] { 3 })]
    [InlineData(true, false, new uint[0])]
    [InlineData(false, true, new uint[0])]
    public void A_node_is_fenced_only_if_both_controllers_report_and_a_kernel_waits(bool isMutual, bool waits, uint[] fenced)
    {
        CutDriver cuts = new();
        cuts.Join("kernel", 2, 3);
        cuts.Report([2], [3], waits);
        cuts.Report([3], isMutual ? [2] : []);

        cuts.Run(5.9);
        Assert.Empty(cuts.Fenced);
        cuts.Run(0.4);
        Assert.Equal(fenced, cuts.Fenced);
        cuts.Run(70);

        Assert.Equal(fenced, cuts.Fenced);
        Assert.DoesNotContain(cuts.Driver.Proposed, each => each.GroupExpel is not null);
    }

    [Fact]
    public void The_fence_of_a_second_kernel_is_requested_once_and_waits_for_an_operator()
    {
        CutDriver cuts = new();
        cuts.Join("kernel", 1, 2, 3, 4, 5);
        cuts.Report([1, 2, 3], [4, 5], waits: true);
        cuts.Report([4, 5], [1, 2, 3], waits: true);

        cuts.Run(30);

        FenceOperation held = Assert.Single(cuts.State.DeferredOperations);
        Assert.Equal(HoldCause.Repeat, held.Hold);
        Assert.Single(cuts.State.OpenOperations);
        Assert.Single(cuts.Driver.Proposed, each => each.FenceOpen?.Node == held.Node.Value);

        cuts.Driver.Commit(new Command { FenceOverride = new() { Operation = held.Id.Value, Who = "ann", Reason = "it lasts" } });
        Assert.Equal("n4 n5", string.Join(' ', cuts.State.OpenOperations.Select(each => each.NodeName).Order()));
    }

    [Theory]
    [InlineData(32, 1)]
    [InlineData(33, 2)]
    public void All_groups_wait_for_the_survey_of_a_large_one(int size, int left)
    {
        CutDriver cuts = new();
        cuts.Join("large", [.. Enumerable.Repeat(1U, size - 2), 2]);
        cuts.Join("large", 3);
        cuts.Join("small", 2, 3);
        Assert.Equal(size, cuts.NodesIn("large").Length);
        cuts.Cut([2], [3]);

        cuts.Run(6.5);
        Assert.Equal(left, cuts.NodesIn("small").Length);
        cuts.Run(1);
        Assert.Equal([2U], cuts.NodesIn("small"));
    }

    private static CutDriver Resolved(ToleranceMutations mutant = ToleranceMutations.None)
    {
        CutDriver cuts = new(mutant);
        cuts.Join("a", 1, 2);
        cuts.Cut([1], [2]);
        cuts.Run(7);
        cuts.Leave("a", cuts.State.FindGroup("a")!.Departed.Single().Member.Id);
        return cuts;
    }
}
