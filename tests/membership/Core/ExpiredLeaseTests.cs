using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The group "locks" accepts an expired lease, and has members on n1 and n3.</summary>
public sealed class ExpiredLeaseTests
{
    private StateDriver _driver = null!;
    private ulong _member;

    [Theory]
    [InlineData(ToleranceMutations.None, false, true)]
    [InlineData(ToleranceMutations.AwaitFenceDespiteLease, true, true)]
    [InlineData(ToleranceMutations.LeaseClearsEveryGroup, false, false)]
    public void It_goes_on_when_the_node_is_down_while_a_stricter_group_waits(ToleranceMutations mutant, bool own, bool strict)
    {
        Begin(mutant: mutant);
        _driver.JoinGroup(3, 34, group: "strict");

        _driver.Down(3);

        Assert.Equal((own, strict), (Waits("locks"), Waits("strict")));
        Assert.Equal((NodeLifeState.Down, Evidence.None), (_driver.Node(3).State, _driver.Node(3).Evidence));
        Assert.Equal(FencePhase.SeekingEvidence, Assert.Single(_driver.State.OpenOperations).Phase);
    }

    [Fact]
    public void A_fence_that_succeeds_later_starts_no_further_generation()
    {
        Begin();
        ulong operation = _driver.Down(3).Index;
        Assert.Single(_driver.TakeEvents(), each => each.EndsWith($"departed [{_member}]", StringComparison.Ordinal));

        _driver.Start(operation, 1, 1);
        _driver.End(operation, 1, true, Evidence.ObservedOff);

        Assert.Equal(["attempt 1 ok", "fenced n3 observed-off"], _driver.TakeEvents().Skip(1));
    }

    [Fact]
    public void Neither_a_request_to_fence_nor_a_restarted_daemon_ends_a_lease()
    {
        Begin();
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 93).Code);
        Assert.True(_driver.Fence(3).Accepted);
        Assert.True(Waits("locks"));

        _driver.Down(3);

        Assert.False(Waits("locks"));
    }

    [Fact]
    public void The_holders_of_a_member_that_has_left_are_awaited_only_while_their_node_is_up()
    {
        Begin();
        _driver.Apply(new Command { GroupLeave = new GroupLeave { Group = "locks", Member = _member, Holders = { 77 } } });
        Assert.True(Waits("locks"));

        _driver.Down(3);

        Assert.False(Waits("locks"));
    }

    [Theory]
    [InlineData("b1", "lease-expired")]
    [InlineData("b2", "process-exited")]
    public void The_node_rejoins_unfenced_and_the_record_claims_only_what_is_known(string boot, string evidence)
    {
        Begin();
        _driver.Down(3);
        Assert.True(_driver.Copy().FindNode(new NodeId(3))!.IsReleasedByLease);

        Assert.True(_driver.Join(3, nonce: 93, boot).Accepted);

        Assert.Contains($"fenced n3 {evidence}", _driver.TakeEvents());
        Assert.Empty(_driver.State.OpenOperations);
        Assert.False(_driver.Node(3).IsReleasedByLease);
    }

    [Fact]
    public void The_node_rejoins_only_when_its_members_of_stricter_groups_have_exited()
    {
        Begin();
        ulong strict = _driver.JoinGroup(3, 34, group: "strict").Id;
        _driver.Down(3);

        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 93).Code);
        Assert.True(_driver.Join(3, 93, "b1", strict).Accepted);
        Assert.Equal(GroupPhase.Empty, _driver.State.FindGroup("strict")!.Phase);
    }

    [Fact]
    public void Below_the_level_it_waits_as_older_releases_do_until_the_level_is_raised()
    {
        Begin(FeatureLevels.Tolerance - 1);
        _driver.Down(3);
        Assert.True(Waits("locks"));

        Raise(FeatureLevels.Tolerance);

        Assert.False(Waits("locks"));
    }

    [Fact]
    public void After_a_recovery_the_lease_of_a_former_incarnation_is_not_known_to_be_over()
    {
        Begin();
        _driver.Refound(new() { Founding = Founding.Of(1, 7), Voters = [new(1)], Survivor = new(1), Who = "ann", AtUnixMs = 5 });
        _driver.Down(3);
        Assert.True(Waits("locks"));

        _driver.Confirm(3);

        Assert.False(Waits("locks"));
    }

    [Theory]
    [InlineData(FeatureLevels.Tolerance, 3, 6, 0u, 10)]
    [InlineData(FeatureLevels.Tolerance, 3, 30, 0u, 30)]
    [InlineData(FeatureLevels.Tolerance, 3, 6, 15_000u, 25)]
    [InlineData(FeatureLevels.Tolerance, 2, 6, 0u, null)]
    [InlineData(FeatureLevels.Tolerance, 1, 6, 0u, null)]
    [InlineData(FeatureLevels.Tolerance - 1, 3, 6, 0u, null)]
    public void A_lease_is_overdue_only_if_the_others_can_go_on(uint level, int voters, int tolerance, uint graceMs, int? seconds)
    {
        Begin(level);
        if (graceMs > 0)
        {
            _driver.Apply(new Command { NodeRestart = new() { Node = 3, Incarnation = _driver.Life(3), GraceMs = graceMs } });
        }

        ClusterSettings settings = new() { Timing = new() { Tolerance = TimeSpan.FromSeconds(tolerance) } };
        ClusterConfiguration configuration = new([.. _driver.State.Nodes.Take(voters).Select(node => node.Id)]);

        Assert.Equal(seconds, (int?)OverdueLease.After(new NodeId(1), _driver.State, settings, configuration)?.TotalSeconds);
    }

    private void Begin(uint level = FeatureLevels.Tolerance, ToleranceMutations mutant = ToleranceMutations.None)
    {
        _driver = new StateDriver(mutant);
        _driver.AllJoin();
        Raise(level);
        _driver.JoinGroup(1, 11, Evidence.LeaseExpired);
        _member = _driver.JoinGroup(3, 33, Evidence.LeaseExpired).Id;
    }

    private void Raise(uint level) => Assert.True(_driver.Apply(new Command { FeatureRaise = new() { Level = level } }).Accepted);

    private bool Waits(string group) =>
        _driver.State.UnprovenMembers(new NodeId(3), _driver.Node(3).Incarnation).Any(each => each.Group.Name == group);
}
