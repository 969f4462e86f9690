using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A kernel-held member is gone only by its own leave, by fencing, or by a new boot (S3).</summary>
public sealed class KernelGroupTests
{
    private readonly StateDriver _driver = new();
    private readonly ulong _first;
    private readonly ulong _second;

    public KernelGroupTests()
    {
        _driver.AllJoinAtNewestLevel();
        (_first, _second) = (Join(1, nonce: 1).Id, Join(2, nonce: 2).Id);
        _driver.Ack(2, _first);
        _driver.Ack(2, _second);
        _driver.TakeEvents();
    }

    private GroupRecord Group => _driver.State.FindGroup("locks")!;

    private GroupMemberInfo[] Departed => [.. Enumerable.Range(0, _driver.State.Events.Count)
        .Select(at => _driver.State.Events[at].GroupStart).Last(start => start is not null).Departed];

    [Theory]
    [InlineData(Evidence.ProcessExited, 2)]
    [InlineData(Evidence.None, 0)]
    public void Neither_an_exit_nor_a_leave_without_the_nonce_takes_a_member_out(Evidence evidence, ulong nonce)
    {
        Assert.Equal(OutcomeCode.Conflict, Leave(_second, nonce, evidence).Code);
        Assert.Empty(_driver.TakeEvents());
    }

    [Fact]
    public void A_member_is_not_expelled_and_its_node_does_not_leave()
    {
        Join(3, nonce: 3);
        _driver.TakeEvents();

        var expel = new GroupExpel { Group = "locks", Generation = 3, Member = _second };
        Assert.False(_driver.Apply(new Command { GroupExpel = expel }).Accepted);
        Assert.Contains("unmount what uses lock space 'Fs'", _driver.Leave(2).Detail, StringComparison.Ordinal);
        Assert.Empty(_driver.TakeEvents());
    }

    [Fact]
    public void An_explicit_leave_passes_its_value_on()
    {
        Assert.True(Leave(_second, nonce: 2, value: 7).Accepted);

        GroupMemberInfo gone = Assert.Single(Departed);
        Assert.Equal((DepartureCause.Left, 7u, "b1"), (gone.Departure, gone.LeaveValue, gone.BootId));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_daemon_on_the_same_boot_does_not_rejoin_though_the_controller_has_exited(bool isDown)
    {
        if (isDown)
        {
            _driver.Down(2);
            Assert.False(Leave(_second, nonce: 2).Accepted);
        }

        CommandOutcome outcome = _driver.Join(2, nonce: 22, boot: "b1", exited: _second);

        Assert.Equal(OutcomeCode.NotProvenStopped, outcome.Code);
        Assert.Contains("reboot the machine", outcome.Detail, StringComparison.Ordinal);
        Assert.Equal(2UL, Group.Generation.Value);
    }

    [Theory]
    [InlineData("fence", DepartureCause.Fenced)]
    [InlineData("confirm", DepartureCause.Fenced)]
    [InlineData("reboot", DepartureCause.Rebooted)]
    public void The_group_goes_on_after_evidence_about_the_machine(string how, DepartureCause cause)
    {
        ulong operation = _driver.Down(2).Index;
        Assert.Equal(GroupPhase.Stopped, Group.Phase);

        _driver.Start(operation, 1, executor: 1);
        _driver.End(operation, 1, how == "fence", how == "fence" ? Evidence.ObservedOff : Evidence.None);
        Assert.True(how == "fence" || (how == "confirm" ? _driver.Confirm(2) : _driver.Join(2, nonce: 22, boot: "b2")).Accepted);

        GroupMemberInfo gone = Assert.Single(Departed);
        Assert.Equal((_second, cause, "b1"), (gone.Member, gone.Departure, gone.BootId));
    }

    [Fact]
    public void A_member_that_has_left_does_not_count_as_failed_when_its_node_does()
    {
        Leave(_second, nonce: 2);
        _driver.Down(2);
        _driver.Confirm(2);
        Join(3, nonce: 3);

        Assert.Equal(DepartureCause.Left, Assert.Single(Departed).Departure);
    }

    [Fact]
    public void An_adopter_learns_of_every_departure_since_the_last_ready_generation()
    {
        _driver.Down(2);
        _driver.Confirm(2);
        Adopt(1, nonce: 11);
        Assert.Equal(_second, Assert.Single(Departed).Member);
        Assert.Equal(_driver.State.Save(), _driver.Copy().Save());
        Assert.Equal(Group.Departed.Single().Member, _driver.Copy().FindGroup("locks")!.Departed.Single().Member);
        Assert.True(_driver.Copy().FindGroup("locks")!.IsKernelHeld);

        _driver.Ack(Group.Generation.Value, _first);
        Adopt(1, nonce: 12);
        Assert.Empty(Departed);
    }

    [Fact]
    public void An_adoption_starts_a_generation_with_the_same_members_also_on_a_drained_node()
    {
        _driver.Configure(new NodeConfigure { Node = 2, Draining = true });
        var hung = new GroupReport { Group = "locks", Member = _second, Reports = true, Hung = true };
        _driver.Apply(new Command { GroupReport = hung });
        Assert.Contains("is hung or has exited", Group.Stall?.Detail, StringComparison.Ordinal);
        _driver.TakeEvents();

        Assert.Equal(_second, Adopt(2, nonce: 20).Id);

        Assert.Equal(["stop g2 []", $"start g3 [{_first}/0 {_second}/1] departed []"], _driver.TakeEvents());
        Assert.Equal(("e20", "k20"), (Group.Members.Last().Member.Endpoint, Group.Members.Last().Member.KeyFingerprint));
        Assert.Null(Group.Stall);
    }

    [Fact]
    public void A_drained_node_restarts_in_place_only_while_its_kernel_has_a_lock_space()
    {
        _driver.Configure(new NodeConfigure { Node = 2, Draining = true });
        NodeRecord node = _driver.State.FindNode(new NodeId(2))!;
        Assert.Null(_driver.State.WhyNoRestart(node, TimeSpan.FromSeconds(1)));

        Leave(_second, nonce: 2);

        string? reason = _driver.State.WhyNoRestart(node, TimeSpan.FromSeconds(1))?.Reason;
        Assert.Contains("is drained", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Late_requests_of_a_former_controller_are_refused()
    {
        Adopt(2, nonce: 20);

        Assert.False(Leave(_second, nonce: 2).Accepted);
        Assert.False(Adopt(2, nonce: 19, former: 2).Accepted);
        Assert.True(Adopt(2, nonce: 20, former: 2).Accepted);
        Assert.True(Leave(_second, nonce: 20).Accepted);
    }

    [Fact]
    public void Nothing_is_adopted_without_a_member_or_once_fencing_has_begun()
    {
        Assert.Equal(OutcomeCode.NotFound, Adopt(3, nonce: 30).Code);
        _driver.Fence(2);
        Assert.Contains("is being fenced", Adopt(2, nonce: 20).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_has_one_member_and_its_repeated_join_finds_it_also_in_a_drain()
    {
        Assert.Contains("adopt that member", Join(2, nonce: 20).Detail, StringComparison.Ordinal);
        _driver.Configure(new NodeConfigure { Node = 2, Draining = true });
        Assert.Equal(_second, Join(2, nonce: 2).Id);
    }

    [Fact]
    public void A_group_is_shared_neither_with_user_space_nor_with_another_lock_space()
    {
        _driver.JoinGroup(1, nonce: 5, group: "plain");

        Assert.Contains("lock space 'Fs'", _driver.JoinGroup(3, nonce: 3).Detail, StringComparison.Ordinal);
        Assert.Equal(OutcomeCode.Conflict, Join(3, 3, join => join.KernelLockSpace = "fs").Code);
        Assert.Contains("in user space", Join(3, 3, join => join.Group = "plain").Detail, StringComparison.Ordinal);

        Leave(_first, nonce: 1);
        Leave(_second, nonce: 2);
        Assert.True(_driver.LeaveGroup(_driver.JoinGroup(3, nonce: 3).Id, Evidence.ProcessExited).Accepted);
    }

    [Fact]
    public void Terms_that_the_kernel_cannot_keep_are_refused()
    {
        Action<GroupJoin>[] faults =
        [
            join => join.RequiredEvidence = Evidence.LeaseExpired,
            join => join.LateMember = LateMember.Expel,
            join => join.Reports = false,
            join => join.KernelLockSpace = new string('x', 65),
            join => join.KernelLockSpace = "a\nb",
        ];

        Assert.All(faults, fault => Assert.Equal(OutcomeCode.Malformed, Join(3, 3, fault).Code));
    }

    [Fact]
    public void A_recovery_counts_the_members_of_stopped_nodes_as_failed()
    {
        _driver.Refound(new RefoundingPlan
        {
            Founding = Founding.Of(1, 77),
            Voters = [new(1)],
            Survivor = new(1),
            Stopped = [new(2), new(3)],
            Who = "ann",
        });

        Assert.Equal(DepartureCause.Fenced, Assert.Single(Group.Departed).Member.Departure);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(1, nonce: 11, boot: "b1", exited: _first).Code);
    }

    [Fact]
    public void A_controller_is_blamed_for_its_silence_and_never_for_a_long_recovery()
    {
        var watch = new MemberWatch(_driver.State, MembershipMutations.None);
        MonotonicTime start = new(1_000_000_000);
        List<GroupReport> reports = [];
        watch.Reported(new LocalMemberReport("locks", new MemberId(_first), "k1", true, [], [_second]), start);

        watch.Look(start + MemberWatch.HungAfter, Submit);
        Assert.Empty(reports);
        watch.Look(start + (2 * MemberWatch.HungAfter), Submit);
        Assert.True(Assert.Single(reports).Hung);

        ulong Submit(Command command)
        {
            reports.Add(command.GroupReport);
            return 1;
        }
    }

    [Fact]
    public void A_kernel_with_another_protocol_is_refused_and_disturbs_no_member()
    {
        _driver.Apply(new Command { GroupReport = new() { Group = "locks", Member = _first, Reports = true, Kind = "kernel" } });

        CommandOutcome outcome = Join(3, nonce: 3, join => join.Kind = "kernel-sctp");

        Assert.Contains("the same --protocol on all nodes", outcome.Detail, StringComparison.Ordinal);
        Assert.Empty(_driver.TakeEvents());
    }

    private CommandOutcome Adopt(uint node, ulong nonce, ulong? former = null) => Join(node, nonce, join =>
    {
        GroupMemberRecord? own = Group.Members.FirstOrDefault(each => each.Member.Node.Value == node);
        (join.Adopts, join.FormerProcessStart) = (true, former ?? own?.ProcessStart ?? 0);
    });

    /// <summary>Each nonce stands for a process of its own.</summary>
    private CommandOutcome Join(uint node, ulong nonce, Action<GroupJoin>? change = null)
    {
        var join = new GroupJoin
        {
            Group = "locks",
            KernelLockSpace = "Fs",
            Node = node,
            Incarnation = _driver.Life(node),
            Nonce = nonce,
            ProcessStart = nonce,
            Endpoint = $"e{nonce}",
            KeyFingerprint = $"k{nonce}",
            RequiredEvidence = Evidence.ConfirmedByHuman,
            LateMember = LateMember.Fence,
            Reports = true,
        };
        change?.Invoke(join);
        return _driver.Apply(new Command { GroupJoin = join });
    }

    private CommandOutcome Leave(ulong member, ulong nonce, Evidence evidence = Evidence.None, uint value = 0) => _driver.Apply(
        new() { GroupLeave = new() { Group = "locks", Member = member, Nonce = nonce, Evidence = evidence, Value = value } });
}
