using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A departure is named until a generation has recovered it, and a stranger never shares a group with lockd.</summary>
public sealed class DepartureTests
{
    private readonly StateDriver _driver = new();
    private ulong _nonce;

    public DepartureTests() => _driver.AllJoinAtNewestLevel();

    private ulong[] Named => [.. _driver.LastStart.Departed.Select(member => member.Member)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_next_member_hears_of_the_last_one_until_it_has_recovered(bool isForgotten)
    {
        ulong last = JoinReady(3);
        _driver.Down(3);
        _driver.Confirm(3);
        Assert.Equal(GroupPhase.Empty, _driver.State.FindGroup("locks")!.Phase);
        Assert.True(!isForgotten || Forget("locks").Accepted);
        Assert.Equal(_driver.State.Save(), _driver.Copy().Save());

        JoinReady(1);
        Assert.Equal([last], Named);

        Join(2);
        Assert.Empty(Named);
    }

    [Fact]
    public void A_member_that_fails_in_its_recovery_passes_the_departure_on()
    {
        ulong first = JoinReady(1);
        ulong second = Join(2).Id;
        _driver.LeaveGroup(first, Evidence.ProcessExited);
        _driver.LeaveGroup(second, Evidence.ProcessExited);
        _driver.State.Restore(_driver.State.Save(), _driver.State.AppliedIndex);

        Join(3);
        Assert.Equal([first, second], Named);
        Join(1);
        Assert.Equal([first, second], Named);
    }

    [Theory]
    [InlineData("store", "store", false, true)]
    [InlineData("", "store", false, true)]
    [InlineData("store", "cache", false, false)]
    [InlineData("lockd", "lockd", false, false)]
    [InlineData("store", "store", true, false)]
    public void Another_program_and_one_that_takes_over_locks_do_not_hear_of_it(
        string former, string next, bool takesInterim, bool isNamed)
    {
        _driver.LeaveGroup(Join(1, former).Id);
        Join(2, next, change: join => join.TakesInterim = takesInterim);
        Assert.Equal(isNamed, Named.Length > 0);
    }

    [Fact]
    public void Below_the_level_a_departure_is_named_once()
    {
        StateDriver old = new();
        old.AllJoin();
        old.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Rollback } });
        old.LeaveGroup(old.JoinGroup(1, 1).Id);
        old.JoinGroup(2, 2);
        Assert.Empty(old.LastStart.Departed);
    }

    [Fact]
    public void Members_that_fail_in_every_recovery_do_not_push_out_the_one_that_worked()
    {
        ulong worked = JoinReady(1);
        _driver.LeaveGroup(worked);
        for (int round = 0; round < UnrecoveredDepartures.MaxKept + 5; round++)
        {
            _driver.LeaveGroup(Join(1).Id, Evidence.ProcessExited);
        }

        Join(2);
        Assert.Equal((worked, UnrecoveredDepartures.MaxKept), (Named[0], Named.Length));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Another_program_is_refused_until_a_failure_is_recovered(bool isForgotten)
    {
        ulong failed = Join(1, "store").Id;
        _driver.LeaveGroup(failed, Evidence.ProcessExited);
        Assert.True(!isForgotten || Forget("locks").Accepted);
        Assert.Contains("run a member of kind 'store' first", Join(2, "cache").Detail, StringComparison.Ordinal);

        ulong next = Join(2, "store").Id;
        Assert.Equal([failed], Named);
        _driver.Ack(_driver.LastStart.Generation, next);
        _driver.LeaveGroup(next);
        _driver.State.Restore(_driver.State.Save(), _driver.State.AppliedIndex);
        Assert.True(Join(2, "cache").Accepted);
    }

    [Theory]
    [InlineData("lockd")]
    [InlineData("store")]
    public void Many_groups_that_were_left_and_forgotten_do_not_push_a_failure_out(string kind)
    {
        ulong last = JoinReady(1);
        _driver.LeaveGroup(last, Evidence.ProcessExited);
        Forget("locks");
        for (int number = 0; number <= ForgottenGroups.MaxTombstones; number++)
        {
            string name = $"g{number}";
            ulong member = Join(1, kind, join => join.Group = name).Id;
            _driver.Apply(new Command { GroupLeave = new GroupLeave { Group = name, Member = member } });
            Forget(name);
        }

        Join(2);
        Assert.Equal([last], Named);
    }

    [Fact]
    public void A_stranger_is_kept_out_of_a_lock_space_that_admits_the_first_lockd()
    {
        ulong server = Join(1, "lockd").Id;
        _driver.TakeEvents();
        Assert.Contains("is a lock space of lockd", JoinStranger(2).Detail, StringComparison.Ordinal);
        Assert.Empty(_driver.TakeEvents());

        _driver.LeaveGroup(server);
        Assert.False(JoinStranger(2).Accepted);
        Assert.True(Forget("locks").Accepted);
        Assert.False(JoinStranger(2).Accepted);
        Assert.True(Join(1, "lockd").Accepted);
        Assert.True(Join(3).Accepted);
    }

    [Fact]
    public void Lockd_does_not_join_a_stranger()
    {
        ulong stranger = JoinStranger(2).Id;
        _driver.State.Restore(_driver.State.Save(), _driver.State.AppliedIndex);
        Assert.Contains("another program, process 77 on n2", Join(1, "lockd").Detail, StringComparison.Ordinal);
        _driver.LeaveGroup(stranger);
        Assert.True(Join(1, "lockd").Accepted);
    }

    private CommandOutcome Forget(string name) => _driver.Apply(
        new Command { RequiredLevel = FeatureLevels.Tolerance, GroupForget = new GroupForget { Groups = { name } } });

    private CommandOutcome JoinStranger(uint node) => Join(node, change: join => (join.IsStranger, join.ProcessId) = (true, 77));

    private ulong JoinReady(uint node)
    {
        ulong member = Join(node).Id;
        Assert.True(_driver.Ack(_driver.LastStart.Generation, member).Accepted);
        return member;
    }

    private CommandOutcome Join(uint node, string kind = "", Action<GroupJoin>? change = null)
    {
        GroupJoin join = new()
        {
            Group = "locks",
            Node = node,
            Incarnation = _driver.Life(node),
            Nonce = ++_nonce,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            Kind = kind,
        };
        change?.Invoke(join);
        return _driver.Apply(new Command { GroupJoin = join });
    }
}
