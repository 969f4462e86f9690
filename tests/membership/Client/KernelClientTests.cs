using Cluster.Client.Connection;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.MemberSocket;

namespace Cluster.Client.Tests;

/// <summary>What the library sends, and above all does not send, for a kernel-held member.</summary>
public sealed class KernelClientTests : IDisposable
{
    private static readonly GroupJoinOptions s_options = GroupJoinOptions.ForKernel("fs", "127.0.0.1");
    private readonly ClientSession _session = new();
    private readonly List<ClientMessage> _sent = [];

    public KernelClientTests() => _session.Attach(frame =>
    {
        lock (_sent)
        {
            _sent.Add(ClientMessage.Parser.ParseFrom(frame.AsSpan(sizeof(int))));
        }
    });

    public void Dispose() => _session.Dispose();

    [Theory]
    [InlineData("lvm_global", "", "lvm_global")]
    [InlineData("fs", "plock.", "plock.fs")]
    [InlineData("lvm_VG+1", "", "lvm_vg_1-fdb4553325780ff7")]
    [InlineData(
        "0123456789012345678901234567890123456789012345678901234567890123",
        "p.",
        "p.012345678901234567890123456789012345678901234-484c572e7e7ce5e0")]
    public void Every_lock_space_has_a_group_name_that_never_changes(string lockSpace, string prefix, string group)
    {
        Assert.Equal(group, GroupJoinOptions.KernelGroupName(lockSpace, prefix));
        Assert.True(GroupTable.IsGroupName(group));
    }

    [Fact]
    public async Task Disposal_does_not_leave()
    {
        Welcome();
        Task<GroupStay> joining = _session.JoinAsync(s_options, default);
        Accept(1);

        await (await joining).DisposeAsync();

        Assert.NotNull(Assert.Single(_sent).JoinGroup);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_join_is_undone_before_the_next_and_a_cancelled_adoption_is_not_undone(bool adopts)
    {
        Welcome();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _session.JoinAsync(s_options with { Adopts = adopts }, new CancellationToken(canceled: true)));
        _ = _session.JoinAsync(s_options, default);
        Assert.Single(_sent);

        Accept(1, adoptedAt: adopts ? 9UL : 0);
        if (!adopts)
        {
            Assert.Equal((2, _sent[0].JoinGroup.Nonce), (_sent.Count, _sent[1].LeaveGroup.Nonce));
            Accept(2);
        }

        await Eventually.Holds(() => Count(each => each.JoinGroup is not null) == 2, "the next join");
        Assert.Equal(adopts ? 0 : 1, Count(each => each.LeaveGroup is not null));
    }

    [Fact]
    public async Task An_adopted_member_gets_no_change_from_before_the_adoption()
    {
        Welcome();
        Task<GroupStay> adopting = _session.JoinAsync(s_options with { Adopts = true }, default);
        foreach (ulong index in new ulong[] { 8, 9 })
        {
            var start = new GroupStartEvent { Group = "fs", Generation = index };
            start.Members.Add(new GroupMemberInfo { Member = 5 });
            _session.Take(new ServerMessage { Event = new ClusterEvent { Index = index, Ordinal = 1, GroupStart = start } });
        }

        Accept(1, adoptedAt: 9);

        GroupChange first = await (await adopting).Changes.ReadAsync();
        Assert.Equal(9UL, Assert.IsType<GroupChange.Started>(first).Generation.Value);
    }

    [Fact]
    public async Task A_daemon_that_would_make_an_ordinary_member_is_not_asked()
    {
        Task early = _session.JoinAsync(s_options, default);
        Welcome(kernelGroups: false);

        await Assert.ThrowsAsync<MembershipException>(() => early);
        var refusal = await Assert.ThrowsAsync<MembershipException>(() => _session.JoinAsync(s_options, default));
        Assert.Contains("upgrade clusterd", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => _session.JoinAsync(s_options with { KernelLockSpace = "" }, default));
        Assert.Empty(_sent);
    }

    [Fact]
    public void The_daemon_refuses_other_users_and_options_that_end_with_the_process()
    {
        const uint Stranger = 4_000_000;
        Assert.Null(KernelMembers.RefusalOf(new JoinGroup(), Stranger));
        Assert.Null(KernelMembers.RefusalOf(new JoinGroup { KernelLockSpace = "fs" }, 0));
        Assert.NotNull(KernelMembers.RefusalOf(new JoinGroup { KernelLockSpace = "fs" }, Stranger));
        Assert.NotNull(KernelMembers.RefusalOf(new JoinGroup { KernelLockSpace = "fs", Holders = new() }, 0));
        Assert.NotNull(KernelMembers.RefusalOf(new JoinGroup { Adopts = true }, 0));
    }

    private int Count(Func<ClientMessage, bool> which)
    {
        lock (_sent)
        {
            return _sent.Count(which);
        }
    }

    private void Welcome(bool kernelGroups = true) => _session.Take(new ServerMessage
    {
        Welcome = new Welcome { Lease = new() { Incarnation = 1 }, Snapshot = new(), KernelGroups = kernelGroups },
    });

    private void Accept(ulong request, ulong adoptedAt = 0) => _session.Take(new ServerMessage
    {
        Result = new RequestResult { Request = request, Accepted = true, Member = 5, Incarnation = 1, AdoptedAt = adoptedAt },
    });
}
