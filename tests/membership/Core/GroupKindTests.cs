using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Members that may speak different protocols share no group. A kind that ends with ! is required.</summary>
public sealed class GroupKindTests
{
    private readonly StateDriver _driver = new();
    private ulong _nonce;

    private GroupRecord Group => _driver.State.FindGroup("locks")!;

    [Theory]
    [InlineData("", "", true)]
    [InlineData("", "a", true)]
    [InlineData("", "a!", false)]
    [InlineData("a", "", true)]
    [InlineData("a", "a", true)]
    [InlineData("a", "a!", true)]
    [InlineData("a", "b", false)]
    [InlineData("a", "b!", false)]
    [InlineData("a!", "", false)]
    [InlineData("a!", "a", true)]
    [InlineData("a!", "a!", true)]
    [InlineData("a!", "b", false)]
    public void The_later_member_is_refused_and_the_group_is_not_stopped(string first, string second, bool isAdmitted)
    {
        _driver.AllJoinAtNewestLevel();
        Assert.True(Join(1, first).Accepted);
        _driver.TakeEvents();

        Assert.Equal(isAdmitted ? OutcomeCode.Accepted : OutcomeCode.Conflict, Join(2, second).Code);
        Assert.Equal(isAdmitted, _driver.TakeEvents().Count > 0);
    }

    [Theory]
    [InlineData("", "a!", false, "")]
    [InlineData("b", "a!", false, "b")]
    [InlineData("a", "a!", true, "a")]
    [InlineData("b", "a", true, "a")]
    [InlineData("a!", "", true, "")]
    public void An_empty_group_keeps_its_kind_only_against_a_member_that_requires_another(
        string former, string next, bool isAdmitted, string kind)
    {
        _driver.AllJoinAtNewestLevel();
        _driver.LeaveGroup(Join(1, former).Id);
        Assert.Equal(isAdmitted, Join(2, next).Accepted);
        Assert.Equal(kind, Group.Kind);
    }

    [Fact]
    public void A_kind_can_be_required_once_the_last_member_without_one_has_left()
    {
        _driver.AllJoinAtNewestLevel();
        ulong old = Join(1, "").Id;
        Join(2, "a");
        Assert.Contains("names none", Join(3, "a!").Detail, StringComparison.Ordinal);
        Assert.Contains("is of kind 'a', not 'b'", Join(3, "b").Detail, StringComparison.Ordinal);
        _driver.LeaveGroup(old);
        Assert.True(Join(3, "a!").Accepted);
    }

    [Fact]
    public void A_group_loses_its_kind_with_the_last_member_that_names_it()
    {
        _driver.AllJoinAtNewestLevel();
        Join(1, "");
        _driver.LeaveGroup(Join(2, "a").Id);
        Assert.Equal("", Group.Kind);
    }

    [Fact]
    public void A_requirement_lasts_while_the_members_holders_do_and_survives_a_snapshot()
    {
        _driver.AllJoinAtNewestLevel();
        ulong member = Join(1, "a!").Id;
        GroupMemberRecord saved = Assert.Single(SavedForms.ToGroup(SavedForms.Of(Group)).Members);
        Assert.Equal(("a", true), (saved.Kind, saved.RequiresKind));
        _driver.Apply(new Command { GroupLeave = new GroupLeave { Group = "locks", Member = member, Holders = { 7 } } });

        GroupRecord copy = SavedForms.ToGroup(SavedForms.Of(Group));

        Assert.Contains("only members of kind 'a'", GroupKinds.RefusalOf(copy, "", isRequired: false), StringComparison.Ordinal);
        Assert.False(Join(2, "").Accepted);
        Assert.True(Join(1, "a!").Accepted);
    }

    [Fact]
    public void Below_the_level_a_kind_is_not_stored_and_cannot_be_required_and_a_report_publishes_it_later()
    {
        _driver.AllJoin();
        ulong member = Join(1, "a").Id;
        Assert.Equal("", Group.Kind);
        Assert.Equal(OutcomeCode.Unsupported, Join(2, "a!").Code);

        Assert.True(_driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Kinds } }).Accepted);
        Assert.Equal(OutcomeCode.Conflict, Join(2, "a!").Code);
        _driver.Apply(new Command { GroupReport = new GroupReport { Group = "locks", Member = member, Kind = "a" } });
        Assert.True(Join(2, "a!").Accepted);
    }

    [Theory]
    [InlineData("", false, true)]
    [InlineData("", true, false)]
    [InlineData("in-process", true, true)]
    [InlineData("Lock D", false, false)]
    public void A_kind_is_a_name(string kind, bool isRequired, bool isWellFormed) =>
        Assert.Equal(isWellFormed, GroupKinds.IsWellFormed(kind, isRequired));

    private CommandOutcome Join(uint node, string kind)
    {
        Command command = new()
        {
            GroupJoin = new GroupJoin
            {
                Group = "locks",
                Node = node,
                Incarnation = _driver.Life(node),
                Nonce = ++_nonce,
                RequiredEvidence = Evidence.ConfirmedByHuman,
                Kind = kind.TrimEnd('!'),
                RequiresKind = kind.EndsWith('!'),
            },
        };
        command.RequiredLevel = FeatureLevels.NeededBy(command);
        return _driver.Apply(command);
    }
}
