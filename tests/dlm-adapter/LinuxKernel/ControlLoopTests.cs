using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.Tests.Support;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class ControlLoopTests : IDisposable
{
    private static readonly KernelEffect.Answer s_done = new("fs");
    private static readonly KernelEffect.Start s_start = new("fs");

    private readonly ScriptedCluster _cluster = new();
    private readonly ControlledNode _one;
    private readonly ControlledNode _two;

    public ControlLoopTests()
    {
        _one = new ControlledNode(_cluster, "n1", "10.0.0.1");
        _two = new ControlledNode(_cluster, "n2", "10.0.0.2");
    }

    private IReadOnlyList<GroupMember> Members => _cluster.MembersOf(GroupJoinOptions.KernelGroupName("fs"));

    public void Dispose()
    {
        _one.Dispose();
        _two.Dispose();
    }

    [Fact]
    public async Task A_mount_configures_and_starts_the_kernel_before_it_is_answered()
    {
        _two.Node.FailAcknowledgements(1);
        await MountBothAsync();

        KernelEffect[] expected =
        [
            new KernelEffect.RemoveSpace("fs"), new KernelEffect.AddComms(1, "10.0.0.1"),
            new KernelEffect.SetId("fs", SpaceNames.IdOf("fs")), new KernelEffect.AddNode("fs", 1),
            new KernelEffect.AddNode("fs", 2), s_start, s_done,
        ];
        Assert.Equal(expected, _two.Calls.OfType<KernelEffect>());
        Assert.Equal("10.0.0.2:21064;more", Members[1].Endpoint);
    }

    [Fact]
    public async Task A_failed_node_and_its_comms_entry_are_removed_only_after_it_is_fenced()
    {
        await MountBothAsync();
        int before = _one.Calls.OfType<KernelEffect>().Count();

        _cluster.DeclareDown(_two.Node);
        await _one.WaitAsync(calls => calls.Any(call => call is GroupChange.Stopped { Departed.Count: 1 }));
        Assert.Equal([new KernelEffect.Stop("fs")], _one.Calls.OfType<KernelEffect>().Skip(before));

        _cluster.ProveStopped(_two.Node);
        await _one.WaitAsync(calls => calls.Count(s_start.Equals) == 3);
        KernelEffect[] expected = [new KernelEffect.RemoveComms(2), new KernelEffect.RemoveNode("fs", 2, 0), s_start];
        Assert.Equal(expected, _one.Calls.OfType<KernelEffect>().Skip(before + 1));
    }

    [Fact]
    public async Task A_withdraw_keeps_the_comms_entry_of_a_kernel_that_takes_its_value()
    {
        _one.Restart(new KernelSurvey([], []) { HasReleaseRecover = true });
        await MountBothAsync();

        Assert.Equal(s_done, await _two.AskAsync(new Input.Offline("fs", LeaveValue: 1)));

        await _one.WaitAsync(calls => calls.Count(s_start.Equals) == 3);
        Assert.Contains(new KernelEffect.RemoveNode("fs", 2, 1), _one.Calls);
        Assert.DoesNotContain(new KernelEffect.RemoveComms(2), _one.Calls);
        Assert.Equal(["open", "close"], _two.Calls.OfType<string>());
    }

    [Fact]
    public async Task A_restarted_controller_goes_on_with_the_same_member_and_the_same_configfs()
    {
        await MountBothAsync();
        MemberId[] before = [.. Members.Select(member => member.Id)];

        _two.Restart(new KernelSurvey([new FoundSpace("fs", HasId: true, [1, 2])], [1, 2]));

        await _two.WaitAsync(calls => calls.Contains(s_start));
        Assert.Equal([s_start], _two.Calls.OfType<KernelEffect>());
        Assert.Equal(["adopt"], _two.Calls.OfType<string>());
        Assert.Equal(before, Members.Select(member => member.Id));
    }

    [Fact]
    public async Task A_lock_space_that_was_released_meanwhile_is_left()
    {
        await MountBothAsync();

        _two.Restart(new KernelSurvey([], [1, 2]));

        await _one.WaitAsync(calls => calls.Contains(new KernelEffect.RemoveNode("fs", 2, 0)));
        Assert.Equal(["close"], _two.Calls.OfType<string>());
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task A_release_that_no_controller_saw_is_a_failure_if_it_may_be_a_withdraw(bool isNew, bool isGfs2, bool replays)
    {
        await MountBothAsync(isGfs2);

        _two.Restart(new KernelSurvey([], [1, 2]) { HasReleaseRecover = isNew });

        await _one.WaitAsync(calls => calls.Count(s_start.Equals) == 3);
        Assert.Equal(replays, _one.Calls.Contains(new KernelEffect.RemoveComms(2)));
    }

    [Fact]
    public async Task An_old_kernel_recovers_from_a_withdraw_only_when_it_can_close_the_connection()
    {
        await MountBothAsync();
        await _one.AskAsync(new Input.Online("vg"));
        await _two.AskAsync(new Input.Online("vg"));
        await _two.AskAsync(new Input.Offline("fs", LeaveValue: 1));
        await _one.WaitAsync(calls =>
            calls.SkipWhile(call => call is not KernelEffect.RemoveNode).Any(call => call is GroupChange.Ready));
        Assert.Equal(2, _one.Calls.Count(s_start.Equals));

        _one.Restart(new KernelSurvey([new FoundSpace("fs", true, [1]), new FoundSpace("vg", true, [1, 2])], [1, 2]));
        await _one.WaitAsync(calls => calls.OfType<GroupChange.Ready>().Count() == 2);
        Assert.Equal([new KernelEffect.Start("vg")], _one.Calls.OfType<KernelEffect>());

        await _two.AskAsync(new Input.Offline("vg"));
        await _one.WaitAsync(calls => calls.Contains(s_start));
        Assert.Contains(new KernelEffect.RemoveComms(2), _one.Calls.TakeWhile(call => !s_start.Equals(call)));
    }

    [Theory]
    [InlineData("fe80::4%7", MountError.None)]
    [InlineData("fe80::3%7", MountError.Invalid)]
    [InlineData("fd00::4", MountError.Invalid)]
    internal async Task The_scope_of_another_nodes_address_means_nothing(string address, MountError error)
    {
        using ControlledNode three = new(_cluster, "n3", "fe80::3%2"), four = new(_cluster, "n4", address);
        await three.AskAsync(new Input.Online("fs"));

        Assert.Equal(error, (await four.AskAsync(new Input.Online("fs"))).Error);
        Assert.Equal(error == MountError.None, four.Calls.Contains(new KernelEffect.AddComms(3, "fe80::3")));
    }

    [Theory]
    [InlineData("10.0.0.1", "different addresses")]
    [InlineData("fd00::3", "one family")]
    [InlineData("127.0.1.1", "can't reach n3")]
    public async Task A_newcomer_that_the_others_could_not_reach_is_refused_and_never_configured(string address, string reason)
    {
        await _one.AskAsync(new Input.Online("fs"));
        using ControlledNode three = new(_cluster, "n3", address);

        KernelEffect.Answer answer = await three.AskAsync(new Input.Online("fs"));

        Assert.Equal(MountError.Invalid, answer.Error);
        Assert.Contains(reason, answer.Reason, StringComparison.Ordinal);
        await _one.WaitAsync(calls => calls.Count(s_start.Equals) == 2);
        Assert.Empty(_one.Calls.OfType<KernelEffect.AddComms>());
    }

    [Fact]
    public async Task A_mount_that_is_not_allowed_gets_the_reason()
    {
        _one.OpenFailure = new IOException("no room for the journal");

        Assert.Equal(
            new KernelEffect.Answer("fs", MountError.Refused, "no room for the journal"),
            await _one.AskAsync(new Input.Online("fs")));
        Assert.Equal(MountError.Invalid, (await _two.AskAsync(new Input.Online("a!b"))).Error);
        Assert.Empty(Members);
    }

    [Fact]
    public async Task Finishing_fails_a_waiting_mount_and_takes_its_member_out()
    {
        await _one.AskAsync(new Input.Online("fs"));
        _cluster.DeclareDown(_one.Node);
        Task<KernelEffect.Answer> mount = _two.AskAsync(new Input.Online("fs"));
        await Eventually.Holds(() => Members.Count == 1, "the join of n2");

        _two.Loop.Finish();

        Assert.Equal(MountError.Stopping, (await mount).Error);
        await Eventually.Ends(_two.Loop.Completion, "the end of the loop");
        Assert.Empty(Members);
    }

    [Fact]
    public async Task An_unmount_during_the_exit_is_answered_and_its_member_leaves()
    {
        await MountBothAsync();

        _two.Loop.BeginFinish();
        Assert.Equal(s_done, await _two.AskAsync(new Input.Offline("fs")));
        _two.Loop.Finish();

        await Eventually.Ends(_two.Loop.Completion, "the end of the loop");
        Assert.Equal(["n1"], Members.Select(member => member.NodeName));
    }

    [Fact]
    public async Task A_late_copy_of_a_mounts_event_does_not_take_its_member_out()
    {
        await MountBothAsync();
        MemberId[] before = [.. Members.Select(member => member.Id)];

        _two.Loop.Post(new Input.Online("fs"));
        await _two.AskAsync(new Input.Online("next"));

        Assert.DoesNotContain("close", _two.Calls);
        Assert.Equal(before, Members.Select(member => member.Id));
    }

    [Fact]
    public void A_lock_space_that_came_or_went_while_the_monitor_opened_is_not_taken_over()
    {
        FoundSpace kept = new("kept", HasId: true, [1]), waiting = new("waiting", HasId: false, []);
        KernelSurvey before = new([kept, waiting, kept with { Name = "gone" }, kept with { Name = "again" }], []);
        KernelSurvey after = new([kept, waiting, waiting with { Name = "new" }, waiting with { Name = "again" }], []);

        Assert.Equal([kept, waiting], after.Since(before).Spaces);
    }

    private async Task MountBothAsync(bool isGfs2 = false)
    {
        Assert.Equal(s_done, await _one.AskAsync(new Input.Online("fs", isGfs2)));
        Assert.Equal(s_done, await _two.AskAsync(new Input.Online("fs", isGfs2)));
        await _one.WaitAsync(calls => calls.Count(s_start.Equals) == 2);
    }
}
