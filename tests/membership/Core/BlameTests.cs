using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>
/// L3 and L4 for groups: a stall is found, and only its cause pays. Node 1 leads, and each node has one member.
/// </summary>
public sealed class BlameTests
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_moment = TimeSpan.FromMilliseconds(500);
    private readonly NodeDriver _driver = new();
    private readonly ulong[] _members = new ulong[4];

    private GroupRecord Group => _driver.Node.State.FindGroup("locks")!;

    private string[] Expelled => [.. Group.Departed.Select(departed => departed.Member.NodeName)];

    private uint[] Fenced => [.. _driver.Proposed.Where(each => each.FenceOpen is not null).Select(each => each.FenceOpen.Node)];

    [Theory]
    [InlineData(LateMember.Expel)]
    [InlineData(LateMember.Fence)]
    public void Of_three_that_cannot_acknowledge_only_the_hung_one_pays(LateMember fate)
    {
        Begin(fate);
        Report(1, unreachable: [3], awaited: [3]);
        Report(2, unreachable: [3], awaited: [3]);
        Report(3, hung: true);

        Run(s_deadline - s_moment);
        Assert.Equal((0, 0), (Expelled.Length, Fenced.Length));
        Run(2 * s_moment);

        Assert.Equal(fate == LateMember.Expel ? ["n3"] : Array.Empty<string>(), Expelled);
        Assert.Equal(fate == LateMember.Fence ? [3] : Array.Empty<uint>(), Fenced);
    }

    [Fact]
    public void A_hung_member_is_found_without_a_join_and_what_it_held_stays_blocked()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Report(2, hung: true);
        Assert.Equal((GroupStallCause.Hung, "n2"), (Group.Stall?.Cause, Group.Stall?.Member.NodeName));
        Assert.Contains(
            $"a member: member {_members[2]} on n2 (process 102) is hung", _driver.Node.WaitsFor(Group, _driver.Now));

        Run(s_deadline + s_moment);

        Assert.Equal(["n2"], Expelled);
        Assert.Equal(GroupPhase.Stopped, Group.Phase);
        Assert.Contains(
            "expelled: it hung", Assert.Single(GroupWaits.Of(Group, _driver.Node.State)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void What_a_group_waits_for_names_the_fencing_before_and_after_the_deadline()
    {
        Begin(LateMember.Fence, acknowledged: true);
        Report(3, hung: true);

        // Maintenance keeps the fencing due.
        _driver.Commit(new Command { NodeConfigure = new NodeConfigure { Node = 3, Who = "operator", Maintenance = true } });

        Run(s_deadline / 2);
        Assert.Contains("or until n3 is fenced, in 5 s", _driver.Node.WaitsFor(Group, _driver.Now));
        Run(s_deadline);
        Assert.Matches(
            @"or until n3 is fenced; operation \d+ is held back: it is in maintenance",
            string.Join('\n', _driver.Node.WaitsFor(Group, _driver.Now)));
    }

    [Fact]
    public void A_member_that_goes_on_in_time_is_left_alone()
    {
        Begin(LateMember.Fence, acknowledged: true);
        Report(2, hung: true);
        Run(s_deadline - s_moment);
        Report(2);
        Run(2 * s_deadline);

        Assert.Null(Group.Stall);
        Assert.Equal((0, 0), (Expelled.Length, Fenced.Length));
    }

    [Fact]
    public void Another_member_that_hangs_for_a_moment_gives_a_hung_one_no_more_time()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Report(3, hung: true);
        Run(s_deadline / 2);
        Report(2, hung: true);
        Run(s_moment);
        Report(2);

        Run(s_deadline / 2);

        Assert.Equal(["n3"], Expelled);
    }

    [Fact]
    public void One_cut_link_expels_one_end_and_fences_no_node()
    {
        Begin(LateMember.Fence, acknowledged: true);
        Report(1, unreachable: [2]);
        Report(2, unreachable: [1]);

        Run(s_deadline + s_moment);

        Assert.Equal(["n2"], Expelled);
        Assert.Empty(Fenced);
    }

    [Fact]
    public void The_oldest_member_goes_if_it_is_cut_off_from_all()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Report(1, unreachable: [2, 3]);
        Report(2, unreachable: [1]);
        Report(3, unreachable: [1]);

        Run(3 * s_deadline);

        Assert.Equal(["n1"], Expelled);
    }

    [Fact]
    public void An_end_that_does_not_notice_its_broken_link_goes_although_it_is_older()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Report(3, unreachable: [1]);

        Run(s_deadline + s_moment);

        Assert.Equal(["n1"], Expelled);
    }

    [Fact]
    public void Two_that_do_not_notice_their_broken_links_go_and_the_one_that_reports_them_stays()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Report(3, unreachable: [1, 2]);

        Run(3 * s_deadline);

        Assert.Equal(["n1", "n2"], Expelled.Order());
    }

    [Fact]
    public void An_acknowledgement_that_is_in_the_log_at_the_deadline_counts()
    {
        Begin(LateMember.Fence);
        Acknowledge(1);
        Acknowledge(2);
        Run(s_deadline - s_moment);
        _driver.Log.Status = _driver.Log.Status with { LastIndex = _driver.Node.State.AppliedIndex.Next };

        Run(2 * s_moment);
        Acknowledge(3);
        Run(s_moment);

        Assert.Empty(Fenced);
        Assert.Equal(GroupPhase.Ready, Group.Phase);
    }

    [Fact]
    public void A_chain_of_waits_is_blamed_on_its_end()
    {
        Begin(LateMember.Fence);
        Report(1, awaited: [2]);
        Report(2, awaited: [3]);

        Run(s_deadline + s_moment);

        Assert.Equal([3U], Fenced);
    }

    [Fact]
    public void A_member_whose_wait_has_just_ended_is_not_late()
    {
        Begin(LateMember.Fence);
        Report(1, awaited: [3]);
        Report(2, awaited: [3]);
        Run(s_deadline - s_moment);
        Acknowledge(3);
        Report(1);
        Report(2);

        Run(s_deadline - s_moment);

        Assert.Empty(Fenced);
    }

    [Fact]
    public void Members_that_wait_for_each_other_cost_the_newest_its_membership_and_no_node_its_power()
    {
        Begin(LateMember.Fence);
        Report(1, awaited: [2]);
        Report(2, awaited: [3]);
        Report(3, awaited: [1]);

        Run(3 * s_deadline);

        Assert.Equal(["n3"], Expelled);
        Assert.Empty(Fenced);
    }

    [Fact]
    public void A_late_member_that_no_report_names_is_not_waited_for_without_end()
    {
        Begin(LateMember.Fence);
        Acknowledge(2);
        Report(3, awaited: [2]);

        Run(3 * s_deadline);

        Assert.Equal(["n1"], Expelled);
        Assert.Empty(Fenced);
    }

    [Fact]
    public void An_expulsion_is_refused_if_the_reports_have_changed_since()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Report(3, hung: true);

        _driver.Commit(new Command { GroupExpel = new GroupExpel { Group = "locks", Member = _members[2], IsBlamed = true } });

        Assert.Empty(Expelled);
    }

    [Fact]
    public void A_daemon_records_its_member_as_hung_after_five_seconds_and_proposes_nothing_while_all_is_well()
    {
        Begin(LateMember.Expel, acknowledged: true);
        for (int second = 0; second < 8; second++)
        {
            Hear();
            Run(TimeSpan.FromSeconds(1));
        }

        Assert.DoesNotContain(_driver.Proposed, command => command.GroupReport is not null);
        Run(TimeSpan.FromSeconds(3.5));
        Assert.Null(Group.Stall);
        Run(TimeSpan.FromSeconds(2));
        Assert.Equal((GroupStallCause.Hung, "n1"), (Group.Stall?.Cause, Group.Stall?.Member.NodeName));

        Hear();
        Run(TimeSpan.FromSeconds(1.5));
        Assert.Null(Group.Stall);
    }

    [Fact]
    public void A_key_that_is_published_late_starts_a_generation_and_never_changes()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Generation before = Group.Generation;

        Hear(key: "abc");
        Run(TimeSpan.FromSeconds(1.5));
        _driver.Commit(new Command { GroupReport = new() { Group = "locks", Member = _members[1], KeyFingerprint = "x" } });

        Assert.Equal(before.Next, Group.Generation);
        Assert.Equal("abc", _driver.Events.Last(each => each.GroupStart is not null).GroupStart.Members[0].KeyFingerprint);
        Assert.Equal("abc", Group.Members.First().Member.KeyFingerprint);
    }

    [Fact]
    public void Reports_keys_and_holders_survive_a_snapshot()
    {
        Begin(LateMember.Expel, acknowledged: true);
        Hear(key: "abc");
        Run(TimeSpan.FromSeconds(1.5));
        Report(1, unreachable: [2], awaited: [2]);
        _driver.Commit(new Command { GroupLeave = new GroupLeave { Group = "locks", Member = _members[3], Holders = { 7, 8 } } });

        GroupRecord copy = SavedForms.ToGroup(SavedForms.Of(Group));

        Assert.Equal(Group.Stall, copy.Stall);
        Assert.Equal([7, 8], Assert.Single(copy.Departed).Holders);
        Assert.True(GroupBlame.Waits(copy, copy.Members.First()));
        Assert.Equal("abc", copy.Members.First().Member.KeyFingerprint);
    }

    [Theory]
    [InlineData(3u, true, true)]
    [InlineData(3u, false, false)]
    [InlineData(2u, true, false)]
    public void A_node_that_is_drained_may_join_only_for_the_holders_of_its_own_member(uint node, bool hasHolders, bool mayJoin)
    {
        Begin(LateMember.Expel, acknowledged: true);
        _driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new() { Node = node, Draining = true, Who = "ann" } });
        int[] holders = hasHolders ? [7] : [];
        _driver.Commit(new Command { GroupLeave = new() { Group = "locks", Member = _members[3], Holders = { holders } } });

        GroupJoin join = new()
        {
            Group = "locks",
            Node = node,
            Incarnation = IncarnationOf(node).Value,
            Nonce = 9,
            AckDeadlineMs = (uint)s_deadline.TotalMilliseconds,
            LateMember = LateMember.Expel,
            RequiredEvidence = Evidence.ConfirmedByHuman,
        };
        _driver.Commit(new Command { GroupJoin = join });

        Assert.Equal(mayJoin ? 3 : 2, Group.Members.Count);
    }

    private void Hear(string key = "") =>
        _driver.Node.MemberReported(new LocalMemberReport("locks", new MemberId(_members[1]), key, true, [], []), _driver.Now);

    private void Report(int node, bool hung = false, int[]? unreachable = null, int[]? awaited = null) => _driver.Commit(new()
    {
        GroupReport = new GroupReport
        {
            Group = "locks",
            Member = _members[node],
            Reports = true,
            Hung = hung,
            Unreachable = { (unreachable ?? []).Select(other => _members[other]) },
            Awaited = { (awaited ?? []).Select(other => _members[other]) },
        },
    });

    private void Acknowledge(int node) => _driver.Commit(
        new Command { GroupAck = new() { Group = "locks", Generation = Group.Generation.Value, Member = _members[node] } });

    private void Begin(LateMember fate, bool acknowledged = false)
    {
        _driver.Join(2);
        _driver.Join(3);
        Run(TimeSpan.FromSeconds(0.3));
        for (uint node = 1; node <= 3; node++)
        {
            var join = new GroupJoin
            {
                Group = "locks",
                Node = node,
                Incarnation = IncarnationOf(node).Value,
                Nonce = node,
                RequiredEvidence = Evidence.ConfirmedByHuman,
                AckDeadlineMs = (uint)s_deadline.TotalMilliseconds,
                LateMember = fate,
                ProcessId = 100 + (int)node,
                Reports = true,
            };
            _driver.Commit(new Command { GroupJoin = join });
            _members[node] = Group.Members.Last().Member.Id.Value;
        }

        for (int node = 1; acknowledged && node <= 3; node++)
        {
            Acknowledge(node);
        }
    }

    private Incarnation IncarnationOf(uint node) => _driver.Node.State.FindNode(new NodeId(node))!.Incarnation;

    private void Run(TimeSpan span) => _driver.Run(span, () =>
    {
        for (uint node = 2; node <= 3; node++)
        {
            _driver.Receive(
                new LeaseRequest(new NodeId(node), new NodeId(1), IncarnationOf(node), _driver.Now, _driver.Log.Status.Term));
        }
    });
}
