using Cluster.Api.Cli.Kubernetes;
using Cluster.Api.Cli.Kubernetes.Issuing;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Tests;

/// <summary>Whom the issuer admits and removes.</summary>
public sealed class IssuerPlanTests
{
    private const string Address = "192.0.2.2:7100";

    private static readonly RosterEntry s_initial = new(1, "a", "192.0.2.1:7100", "key-a");
    private static readonly RosterEntry s_entry = new(2, "b", Address, "key-b");
    private static readonly Applicant s_new = new("b", "key-b", new WorkerClaim(Address), []);
    private static readonly Applicant s_enrolled = s_new with { Claim = new WorkerClaim(Address, s_initial, 2) };

    [Fact]
    public void A_new_cluster_waits_for_every_living_node_and_for_no_dead_one()
    {
        Assert.Null(IssuerPlan.Bootstrap([s_new], Names("a", "b"), isOverdue: true));
        Assert.Equal(s_initial, IssuerPlan.Bootstrap([s_enrolled], Names("a", "b"), isOverdue: true)!.Initial);
        Assert.Equal(s_new.As(1), IssuerPlan.Bootstrap([s_new with { Node = "a" }, s_new], Names("b"), false)!.Initial);
        Assert.Null(IssuerPlan.Bootstrap([], Names(), isOverdue: true));
    }

    [Fact]
    public void No_second_cluster_begins_beside_a_worker_that_has_data()
    {
        Roster roster = IssuerPlan.Bootstrap([s_new with { Node = "a" }, s_enrolled], Names("a", "b"), isOverdue: false)!;

        Assert.Equal(s_initial, roster.Initial);
        Assert.Empty(roster.Members);
        Assert.Equal(new IssuerStep.Publish(s_entry), Step(null, null, s_enrolled));
        Assert.IsType<IssuerStep.Wait>(Step(null, null, s_new));
        Assert.IsType<IssuerStep.Deny>(Step(null, [], s_new with { Claim = new(Address, s_initial with { Key = "other" }, 2) }));
    }

    [Fact]
    public void A_new_worker_is_added_and_published_before_it_gets_a_certificate()
    {
        Assert.Equal(new IssuerStep.Add("b", Address), Step(null, [], s_new));
        Assert.Equal(new IssuerStep.Publish(s_entry), Step(null, [Member(NodeState.Absent)], s_new));
        Assert.IsType<IssuerStep.Sign>(Step(s_entry, [Member(NodeState.Absent)], s_new));
    }

    [Fact]
    public void Without_quorum_certificates_are_renewed_and_no_member_is_touched()
    {
        Assert.IsType<IssuerStep.Sign>(Step(s_entry, null, s_enrolled));
        Assert.IsType<IssuerStep.Wait>(Step(s_entry, null, s_new with { Key = "other" }));
        Assert.Null(Step(s_entry, null, isSelected: false));
    }

    [Fact]
    public void Without_quorum_a_new_address_is_named_with_the_remedy()
    {
        Applicant moved = s_enrolled with { Claim = new WorkerClaim("192.0.2.9:7100", s_initial, 2) };

        string wait = Assert.IsType<IssuerStep.Wait>(Step(s_entry, null, moved)).ToString();

        Assert.Contains($"from {Address} to 192.0.2.9:7100", wait, StringComparison.Ordinal);
        Assert.Contains("old addresses back", wait, StringComparison.Ordinal);
        Assert.Contains("start a new cluster", wait, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(NodeState.Up, false)]
    [InlineData(NodeState.Down, false)]
    [InlineData(NodeState.Fenced, true)]
    [InlineData(NodeState.Left, true)]
    [InlineData(NodeState.Absent, true)]
    public void Only_a_stopped_member_is_removed_or_replaced(NodeState state, bool isRemoved)
    {
        Type expected = isRemoved ? typeof(IssuerStep.Remove) : typeof(IssuerStep.Wait);
        NodeDocument drained = Member(state) with { Draining = true, Voting = false };

        Assert.IsType(expected, Step(s_entry, [drained], isSelected: false));
        Assert.IsType(expected, Step(s_entry, [Member(state)], s_new with { Key = "after-a-wipe" }));
        Assert.Null(Step(s_entry, [Member(state)]));
    }

    [Fact]
    public void A_member_without_a_node_gives_up_its_vote_first_and_stays_if_the_node_returns()
    {
        Dictionary<string, string> labels = new() { [IssuerPlan.DrainLabel] = "true" };
        NodeDocument drained = Member(NodeState.Up) with { Draining = true, Labels = labels };

        Assert.Equal(new IssuerStep.Drain("b", true), Step(s_entry, [Member(NodeState.Up)], isSelected: false));
        Assert.IsType<IssuerStep.Wait>(Step(s_entry, [drained with { State = NodeState.Left }], isSelected: false));
        Assert.Equal(new IssuerStep.Drain("b", false), Step(s_entry, [drained]));
    }

    [Fact]
    public void One_of_three_voters_is_removed_although_it_has_kept_its_vote()
    {
        NodeDocument left = Member(NodeState.Left) with { Draining = true };
        NodeDocument other = Member(NodeState.Up) with { Id = 8, Name = "x" };

        Assert.IsType<IssuerStep.Remove>(Step(s_entry, [left, other, other with { Id = 9, Name = "y" }], isSelected: false));
    }

    [Fact]
    public void An_operators_drains_and_nodes_are_left_alone()
    {
        Assert.Null(Step(s_entry, [Member(NodeState.Up) with { Draining = true }]));
        Assert.Null(Step(null, [Member(NodeState.Left)], isSelected: false));
    }

    [Fact]
    public void A_cordon_is_mirrored_as_a_label_and_delays_no_certificate()
    {
        NodeDocument plain = Member(NodeState.Up);
        NodeDocument labelled = plain with { Labels = new Dictionary<string, string> { ["kubernetes-cordoned"] = "true" } };
        IssuerPlan plan = new(new Roster(s_initial, [s_entry]), [plain], Names("b")) { Cordoned = Names("b") };

        Assert.Equal(new IssuerStep.Cordon(plain, true), Assert.Single(plan.Steps([])));
        Assert.IsType<IssuerStep.Sign>(Assert.Single(plan.Steps([s_enrolled])));
        Assert.Empty((plan with { Members = [labelled] }).Steps([]));
        Assert.Equal(new IssuerStep.Cordon(labelled, false), Step(s_entry, [labelled]));
    }

    [Fact]
    public void A_removed_id_is_not_signed_again()
    {
        Assert.Equal(new IssuerStep.Forget("b"), Step(s_entry, [], s_enrolled));
        Assert.Equal(new IssuerStep.Forget("b"), Step(s_entry, [Member(NodeState.Absent) with { Id = 3 }], s_enrolled));
    }

    [Fact]
    public void The_drain_of_a_Node_that_shuts_down_is_not_undone()
    {
        Dictionary<string, string> labels = new() { [IssuerPlan.DrainLabel] = "true" };
        NodeDocument drained = Member(NodeState.Up) with { Draining = true, Labels = labels };
        IssuerPlan plan = new(new Roster(s_initial, [s_entry]), [drained], Names("b"));

        Assert.Empty((plan with { ShuttingDown = Names("b") }).Steps([]));
        Assert.Equal(new IssuerStep.Drain("b", On: false), Assert.Single(plan.Steps([])));
    }

    private static HashSet<string> Names(params string[] names) => [.. names];

    private static IssuerStep? Step(
        RosterEntry? entry, NodeDocument[]? members, Applicant? asks = null, bool isSelected = true) =>
        new IssuerPlan(new Roster(s_initial, entry is null ? [] : [entry]), members, isSelected ? Names("b") : Names())
            .Steps(asks is null ? [] : [asks]).SingleOrDefault();

    private static NodeDocument Member(NodeState state) => new()
    {
        Id = 2,
        Name = "b",
        Url = "/v1/nodes/b",
        State = state,
        Incarnation = 7,
        Leader = false,
        Evidence = default,
        FenceLevels = [],
        Addresses = [Address],
    };
}
