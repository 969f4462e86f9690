using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>When a group starts a generation although a departed member awaits fencing.</summary>
public sealed class InterimGenerationTests
{
    private readonly StateDriver _driver = new();
    private ulong _nonce;

    private GroupRecord Group => _driver.State.FindGroup("locks")!;

    private IEnumerable<ulong> Departed => Group.Departed.Select(gone => gone.Member.Id.Value);

    [Fact]
    public void A_newcomer_gets_a_generation_that_does_not_name_the_unfenced_member_and_is_never_ready()
    {
        ulong[] members = Form();
        _driver.Down(3);
        _driver.LeaveGroup(members[1]);
        Assert.Equal(GroupPhase.Stopped, Group.Phase);
        _driver.TakeEvents();

        ulong next = Join(2);
        AcknowledgeAll();

        Assert.Equal([$"start g4 [{members[0]}/0 {next}/3] departed [{members[1]}]", "stop g4 []"], _driver.TakeEvents());
        Assert.Equal(GroupWaitKinds.Fencing, Assert.Single(GroupWaits.Of(Group, _driver.State)).Kind);
        GroupRecord copy = SavedForms.ToGroup(SavedForms.Of(Group));
        Assert.Equal(new Generation(3), Assert.Single(copy.Departed).LastGeneration);
        Assert.All(copy.Members, member => Assert.True(member.TakesInterim));

        _driver.Confirm(3);
        Assert.Contains($"start g5 [{members[0]}/0 {next}/3] departed [{members[2]}]", _driver.TakeEvents());
    }

    [Fact]
    public void Evidence_that_comes_during_an_interim_recovery_counts_at_its_end()
    {
        Form();
        _driver.Down(3);
        Join(2);
        _driver.Confirm(3);
        AcknowledgeAll();
        Assert.Equal((GroupPhase.Starting, 5UL), (Group.Phase, Group.Generation.Value));
        Assert.Empty(Departed);
    }

    [Fact]
    public void Holders_on_a_node_that_is_up_are_awaited()
    {
        ulong[] members = Form();
        _driver.Down(3);
        LeaveWithHolder(members[1]);
        Join(2);
        Assert.Equal(GroupPhase.Stopped, Group.Phase);
        _driver.LeaveGroup(members[1]);
        Assert.Equal(GroupPhase.Starting, Group.Phase);
    }

    [Fact]
    public void Holders_are_no_longer_awaited_when_their_node_is_down()
    {
        LeaveWithHolder(Form()[2]);
        Join(2);
        _driver.TakeEvents();
        _driver.Down(3);
        Assert.Contains("stop g3 []", _driver.TakeEvents());
        Assert.Equal(GroupPhase.Starting, Group.Phase);
        Assert.Single(Departed);
    }

    [Fact]
    public void A_member_whose_locks_an_unfenced_successor_may_have_taken_over_is_not_purged()
    {
        ulong[] members = Form();
        LeaveWithHolder(members[1]);
        _driver.LeaveGroup(members[2]);
        ulong successor = Join(3);
        _driver.Down(3);
        Join(2);
        _driver.LeaveGroup(members[1]);
        Assert.Equal(GroupPhase.Starting, Group.Phase);
        Assert.Equal([members[2], successor], Departed);
        Assert.Equal([3UL, 0UL], _driver.LastStart.Unfenced.Select(gone => gone.LastGeneration));
        Assert.Equal([false, true], SavedForms.ToGroup(SavedForms.Of(Group)).Departed.Select(gone => gone.WasNewcomer));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void There_is_none_with_a_present_or_departed_member_of_an_earlier_release(uint older)
    {
        ulong[] members = Form(older);
        _driver.Down(3);
        _driver.LeaveGroup(members[1]);
        Join(2);
        Assert.Equal(GroupPhase.Stopped, Group.Phase);
    }

    [Fact]
    public void Below_the_level_the_promise_is_not_stored_and_a_report_publishes_it_later()
    {
        _driver.AllJoin();
        GroupReport report = new() { Group = "locks", Member = Join(1), TakesInterim = true };
        _driver.Apply(new Command { GroupReport = report });
        Assert.False(Assert.Single(Group.Members).TakesInterim);

        _driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Tolerance } });
        _driver.Apply(new Command { GroupReport = report });
        Assert.True(Assert.Single(Group.Members).TakesInterim);
    }

    [Fact]
    public void A_node_whose_kubelet_may_hold_back_its_fence_does_not_delay_the_recovery_of_another()
    {
        ulong[] members = Form();
        _driver.Apply(new() { WorkloadDeclare = new() { Node = 3, Incarnation = _driver.Life(3), Kubelet = "192.0.2.3:1" } });
        Assert.Equal("192.0.2.3:1", SavedForms.Of(_driver.Node(3)).Kubelet);
        _driver.Down(3);
        _driver.Down(2);
        Assert.Equal(GroupPhase.Stopped, Group.Phase);

        _driver.Confirm(2);
        Assert.Equal(GroupPhase.Starting, Group.Phase);
        Assert.Equal([members[2]], Departed);
    }

    [Fact]
    public void An_absent_pod_holds_up_no_member_and_its_successor_starts_with_its_departure()
    {
        ulong[] members = FormWithPod();
        LeaveWithHolder(members[2]);
        Assert.Equal(members[2], Assert.Single(_driver.LastStart.Unfenced).Member.Member);
        AcknowledgeAll();
        Assert.Equal(GroupPhase.Stopped, Group.Phase);

        _driver.LeaveGroup(members[1]);
        Join(2);
        Assert.Equal((GroupPhase.Starting, TimeSpan.FromMinutes(5)), (Group.Phase, LimitOfPod()));
        AcknowledgeAll();

        Join(3);
        Assert.Equal(GroupPhase.Stopped, Group.Phase);
        _driver.LeaveGroup(members[2]);
        Assert.Equal(members[2], Assert.Single(_driver.LastStart.Departed).Member);
        AcknowledgeAll();
        Assert.Equal(GroupPhase.Ready, Group.Phase);
    }

    [Fact]
    public void Where_a_pod_is_awaited_another_members_leave_shortens_its_time_but_a_join_does_not()
    {
        ulong[] members = FormWithPod(older: 1);
        LeaveWithHolder(members[2]);
        _driver.LeaveGroup(Join(2));
        Join(2);
        Assert.Equal((GroupPhase.Stopped, TimeSpan.FromMinutes(5)), (Group.Phase, LimitOfPod()));

        _driver.LeaveGroup(members[1]);
        Assert.Equal(TimeSpan.FromSeconds(30), LimitOfPod());
    }

    [Fact]
    public void A_member_that_has_left_holders_is_absent_once_its_daemon_has_published_its_summary()
    {
        ulong[] members = Form();
        LeaveWithHolder(members[2]);
        Assert.False(Summarize(new() { Member = members[2], Serial = 1, Summary = "s" }));
        Assert.Equal(GroupPhase.Stopped, Group.Phase);

        Assert.True(Summarize(new() { Member = members[2], Summary = "sAAE=", IsFinal = true }));
        Assert.Equal("sAAE=", Assert.Single(_driver.LastStart.Unfenced).Summary);
        DepartedMember copy = Assert.Single(SavedForms.ToGroup(SavedForms.Of(Group)).Departed);
        Assert.Equal(("sAAE=", 3UL), (copy.Summary, copy.SummarizedIn.Value));
        AcknowledgeAll();

        Join(3);
        Assert.Equal(GroupPhase.Stopped, Group.Phase);
        _driver.LeaveGroup(members[2]);
        Assert.Equal(members[2], Assert.Single(_driver.LastStart.Departed).Member);
    }

    [Fact]
    public void A_summary_of_the_successor_alone_does_not_purge_the_member_whose_locks_it_has_taken_over()
    {
        ulong[] members = Form();
        LeaveWithHolder(members[2]);
        ulong successor = Join(3);
        LeaveWithHolder(successor);
        _driver.LeaveGroup(members[2]);

        Assert.True(Summarize(new() { Member = successor, Summary = "s", IsFinal = true }));

        Assert.Equal([members[2], successor], _driver.LastStart.Unfenced.Select(gone => gone.Member.Member));
    }

    [Fact]
    public void A_node_that_is_set_aside_keeps_its_newest_summary_and_defers_no_other_failover()
    {
        ulong[] members = Form();
        _driver.Configure(new NodeConfigure { Node = 3, Maintenance = true });
        Assert.True(Summarize(new() { Member = members[2], Serial = 2, Summary = "sAAE=" }));
        Assert.False(Summarize(new() { Member = members[2], Serial = 1, Summary = "s" }));
        _driver.Apply(new Command { NodeSuspect = new() { Node = 3, Incarnation = _driver.Life(3) } });
        Assert.False(_driver.Apply(new Command { GroupSetAside = new() { Node = 3, SuspectIndex = 1 } }).Accepted);

        _driver.Apply(new Command { GroupSetAside = new() { Node = 3, SuspectIndex = _driver.Node(3).SuspectIndex } });
        Assert.True(_driver.LastStop.SetsAside);
        AcknowledgeAll();
        _driver.Down(2);
        Assert.False(_driver.LastStop.SetsAside);
        _driver.Confirm(2);

        Assert.Equal(members[1], Assert.Single(_driver.LastStart.Departed).Member);
        Assert.Equal("sAAE=", Assert.Single(_driver.LastStart.Unfenced).Summary);
        Assert.Contains(new GroupWait(GroupWaitKinds.Suspect, "n3"), GroupWaits.Of(Group, _driver.State));
    }

    [Theory]
    [InlineData("sAAE=", GroupPhase.Starting)]
    [InlineData("", GroupPhase.Ready)]
    public void A_suspect_node_that_serves_is_set_aside_only_if_it_has_a_summary(string summary, GroupPhase phase)
    {
        Assert.True(Summarize(new() { Member = Form()[2], Serial = 1, Summary = summary }));
        _driver.Apply(new Command { NodeSuspect = new() { Node = 3, Incarnation = _driver.Life(3) } });

        _driver.Apply(new Command { GroupSetAside = new() { Node = 3, SuspectIndex = _driver.Node(3).SuspectIndex } });

        Assert.Equal(phase, Group.Phase);
        Assert.DoesNotContain(Group.Departed, gone => gone.Clean);
        Assert.Contains(new GroupWait(GroupWaitKinds.Suspect, "n3"), GroupWaits.Of(Group, _driver.State));
    }

    [Theory]
    [InlineData("sAAE=", GroupPhase.Starting)]
    [InlineData("", GroupPhase.Stopped)]
    public void A_hung_member_that_is_expelled_is_absent_at_once_if_it_has_a_summary(string summary, GroupPhase phase)
    {
        ulong hung = Form()[2];
        Assert.True(Summarize(new() { Member = hung, Serial = 1, Summary = summary }));
        _driver.Apply(new Command { GroupReport = new() { Group = "locks", Member = hung, Reports = true, Hung = true } });

        _driver.Apply(new Command { GroupExpel = new() { Group = "locks", Member = hung, IsBlamed = true } });

        Assert.Equal(phase, Group.Phase);
        Assert.Equal(summary, string.Concat(_driver.LastStart.Unfenced.Select(gone => gone.Summary)));
        AcknowledgeAll();
        Assert.Equal(GroupPhase.Stopped, Group.Phase);
        Assert.False(Assert.Single(Group.Departed).Clean);
    }

    [Theory]
    [InlineData("s", "s", GroupPhase.Starting, 4UL)]
    [InlineData("s", "", GroupPhase.Stopped, 3UL)]
    [InlineData("", "s", GroupPhase.Stopped, 3UL)]
    public void A_cut_starts_one_generation_if_all_losers_have_a_summary(
        string second, string third, GroupPhase phase, ulong generation)
    {
        ulong[] members = Form();
        Assert.True(Summarize(new() { Member = members[1], Serial = 1, Summary = second }));
        Assert.True(Summarize(new() { Member = members[2], Serial = 1, Summary = third }));
        foreach (ulong member in members)
        {
            GroupReport report = new() { Group = "locks", Member = member, Reports = true };
            report.Unreachable.AddRange(members.Where(other => other != member));
            _driver.Apply(new Command { GroupReport = report });
        }

        _driver.Apply(new Command { CutResolve = new() { Losers = { 2, 3 } } });

        Assert.Equal((phase, generation), (Group.Phase, Group.Generation.Value));
        Assert.Equal([members[1], members[2]], Departed);
        Assert.All(Group.Departed, gone => Assert.False(gone.Clean));
    }

    private bool Summarize(GroupSummarize given)
    {
        given.Group = "locks";
        return _driver.Apply(new Command { GroupSummarize = given }).Accepted;
    }

    private TimeSpan LimitOfPod() => AbsenceLimit.Of(_driver.Node(3).Id, _driver.State, MembershipTiming.Lan);

    private ulong[] FormWithPod(uint older = 0)
    {
        ulong[] members = Form(older);
        _driver.Apply(new() { WorkloadDeclare = new() { Node = 3, Incarnation = _driver.Life(3), Kubelet = "192.0.2.3:1" } });
        return members;
    }

    private ulong[] Form(uint older = 0)
    {
        _driver.AllJoinAtNewestLevel();
        ulong[] members = [Join(1, older != 1), Join(2, older != 2), Join(3, older != 3)];
        AcknowledgeAll();
        return members;
    }

    private void AcknowledgeAll() => Group.Members.ToList().ForEach(m => _driver.Ack(Group.Generation.Value, m.Member.Id.Value));

    private void LeaveWithHolder(ulong member) =>
        _driver.Apply(new Command { GroupLeave = new GroupLeave { Group = "locks", Member = member, Holders = { 7 } } });

    private ulong Join(uint node, bool takesInterim = true) => _driver.Apply(new Command
    {
        GroupJoin = new GroupJoin
        {
            Group = "locks",
            Node = node,
            Incarnation = _driver.Life(node),
            Nonce = ++_nonce,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            TakesInterim = takesInterim,
        },
    }).Id;
}
