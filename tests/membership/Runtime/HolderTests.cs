using System.Diagnostics;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>S3 for a member that holds something for other processes, over real daemons.</summary>
[Tier(Tier.Default)]
public sealed class HolderTests : IDisposable
{
    private static readonly GroupJoinOptions s_options = new("g", "127.0.0.1:1");
    private readonly Process _process = Process.Start("sleep", "120");

    private HolderProcess Holder => new(_process.Id, ProcessIdentity.Of(_process.Id)!.Value.StartTicks);

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_group_waits_until_the_holder_of_a_member_that_left_is_released_or_has_ended(bool released)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (Member other, Member server) = await BeginAsync(cluster, LateHolder.Wait);

        await server.Stay.LeaveAsync(CancellationToken.None);

        GroupStall stall = await Eventually.Gives(() => StallAtAsync(cluster[1]), "the other node to know of the holder");
        Assert.Equal(GroupStallCause.Holder, stall.Cause);
        Assert.Contains($"process {_process.Id} on n2", stall.Detail, StringComparison.Ordinal);
        await Assert.ThrowsAsync<MembershipException>(() => server.Stay.AddHolderAsync(new(1, 1), CancellationToken.None));
        Assert.Equal(2, other.Changes().OfType<GroupChange.Started>().Last().Members.Count);
        if (released)
        {
            MembershipClient successor = await cluster.ConnectAsync(cluster[2]);
            await successor.ReleaseHolderAsync(server.Stay.Id, Holder, CancellationToken.None);
        }
        else
        {
            _process.Kill();
        }

        await other.ReadyWithAsync(1);
        string folder = Path.Combine(cluster[2].Options.DataDirectory, "holders");
        Assert.Empty(Directory.GetFiles(folder, "*", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("set")]
    [InlineData("cleared")]
    [InlineData("lost")]
    public async Task The_group_waits_for_a_holder_unless_its_idle_mark_is_set(string state)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (Member other, Member server) = await BeginAsync(cluster, LateHolder.Wait);
        IdleMark mark = new(Path.Combine(cluster[2].Options.DataDirectory, "some marks"), 0, 7);
        Task MarkAsync() => ((IIdleMarking)server.Stay).MarkIdleAsync(Holder, mark, CancellationToken.None);
        await Assert.ThrowsAsync<MembershipException>(MarkAsync);
        await File.WriteAllBytesAsync(mark.Path, BitConverter.GetBytes(mark.Stamp));
        await MarkAsync();
        await File.WriteAllBytesAsync(mark.Path, BitConverter.GetBytes(state == "cleared" ? 0 : mark.Stamp));
        if (state == "lost")
        {
            File.Delete(mark.Path);
        }

        await server.Stay.LeaveAsync(CancellationToken.None);

        if (state != "set")
        {
            Assert.Equal(GroupStallCause.Holder, (await Eventually.Gives(() => StallAtAsync(cluster[1]), "the wait")).Cause);
            _process.Kill();
        }

        await other.ReadyWithAsync(1);
        string folder = Path.Combine(cluster[2].Options.DataDirectory, "holders");
        Assert.Empty(Directory.GetFiles(folder, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_holder_with_an_origin_is_released_by_itself()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (Member other, Member server) = await BeginAsync(cluster, LateHolder.Wait);
        MembershipClient successor = await cluster.ConnectAsync(cluster[2]);
        HolderProcess inDoubt = Holder with { Origin = new(1) };
        Assert.True(server.Stay.TracksOrigins);
        await server.Stay.AddHolderAsync(inDoubt, CancellationToken.None);

        await successor.ReleaseHolderAsync(server.Stay.Id, Holder, CancellationToken.None);
        await server.Stay.LeaveAsync(CancellationToken.None);

        Assert.Equal(GroupStallCause.Holder, (await Eventually.Gives(() => StallAtAsync(cluster[1]), "the wait")).Cause);
        await successor.ReleaseHolderAsync(server.Stay.Id, inDoubt, CancellationToken.None);
        await other.ReadyWithAsync(1);
    }

    [Fact]
    public async Task A_holder_that_the_daemon_cannot_find_is_refused()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (_, Member server) = await BeginAsync(cluster, LateHolder.Wait);

        MembershipException refusal = await Assert.ThrowsAsync<MembershipException>(
            () => server.Stay.AddHolderAsync(Holder with { StartTicks = Holder.StartTicks + 1 }, CancellationToken.None));

        Assert.Contains($"can't identify process {_process.Id}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restarted_daemon_still_waits_for_the_holder()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(withDevices: false);
        (Member other, Member server) = await BeginAsync(cluster, LateHolder.Wait);

        await cluster[2].KillAsync();
        await cluster[2].StartDaemonWithoutResumingAsync();
        await Eventually.Ends(server.Following, "the member to learn of its end");
        await server.Stay.LeaveAsync(CancellationToken.None);
        await Eventually.Holds(
            () => cluster[2].Log.Lines.Any(line => line.Contains("locks wait for", StringComparison.Ordinal)), "the wait");

        Assert.Equal(Incarnation.None, cluster[2].Runtime.Status.Incarnation);
        Assert.Equal(2, other.Changes().OfType<GroupChange.Started>().Last().Members.Count);
        _process.Kill();
        await cluster[2].WaitUntilUpAsync();
    }

    [Fact]
    public async Task On_an_expired_lease_the_group_goes_on_without_a_device_and_the_policy_still_applies()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(withDevices: false);
        (Member other, _) = await BeginAsync(cluster, LateHolder.Kill, Evidence.LeaseExpired);

        FenceOpen fence = new() { Node = 2, Kind = FenceKind.Off, Reason = "test", Requester = "ann" };
        Assert.True((await cluster[1].Runtime.SubmitAsync(new Command { FenceOpen = fence }, CancellationToken.None)).Accepted);

        await Eventually.Holds(
            () => other.Changes().OfType<GroupChange.Started>().Last().Departed.Count == 1, "a generation without n2");
        await Eventually.Ends(_process.WaitForExitAsync(), "the holder to be killed");
        Assert.DoesNotContain(cluster[1].Seen(), each => each.NodeFenced is not null);
    }

    [Fact]
    public async Task The_policy_kill_ends_the_holder_first()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (Member other, Member server) = await BeginAsync(cluster, LateHolder.Kill);
        var identity = new ProcessIdentity(Holder.Id, Holder.StartTicks);

        await server.Stay.LeaveAsync(CancellationToken.None);
        await other.ReadyWithAsync(1);

        Assert.True(identity.HasEnded());
        Assert.All(cluster.Nodes, node => Assert.Empty(node.Driver.Orders));
    }

    [Fact]
    public async Task A_holder_that_keeps_its_node_from_stopping_is_ended_and_named()
    {
        await using TestCluster cluster = await TestCluster.StartEndingProcessesAsync();
        (Member other, Member server) = await BeginAsync(cluster, LateHolder.Wait);
        await server.Stay.LeaveAsync(CancellationToken.None);
        await Eventually.Gives(() => StallAtAsync(cluster[2]), "the holder to be recorded");

        Assert.True(await Eventually.Ends(cluster[2].StopAsync(), "n2 to leave"));

        string named = $"process {_process.Id} (sleep), which kept its node from stopping";
        await cluster[1].WaitForEventAsync(
            each => each.GroupStop?.Reason.EndsWith(named, StringComparison.Ordinal) == true, named);
        await other.ReadyWithAsync(1);
    }

    [Fact]
    public async Task A_daemon_that_stops_waits_for_a_holder_that_is_about_to_end_and_leaves_gracefully()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (_, Member server) = await BeginAsync(cluster, LateHolder.Wait);
        await server.Stay.LeaveAsync(CancellationToken.None);
        await Eventually.Gives(() => StallAtAsync(cluster[2]), "the holder to be recorded");

        Task<bool> stopping = cluster[2].StopAsync();
        await Eventually.Holds(() => cluster[2].Log.Lines.Any(line => line.Contains(" of g", StringComparison.Ordinal)
            && line.Contains("holders", StringComparison.Ordinal)), "the daemon to wait");
        _process.Kill();

        Assert.True(await stopping);
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_daemon_that_stops_with_only_a_guard_left_leaves_gracefully()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (_, Member server) = await BeginAsync(cluster, LateHolder.Wait);
        await server.Stay.AddHolderAsync(Holder with { Linger = TimeSpan.FromDays(49) }, CancellationToken.None);
        await server.Stay.LeaveAsync(CancellationToken.None);
        _process.Kill();
        await Eventually.Gives(() => StallAtAsync(cluster[2]), "the guard to be recorded");

        Assert.True(await cluster[2].StopAsync());
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task The_group_goes_on_when_the_heir_has_reported_and_the_guard_is_released()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (Member other, Member server) = await BeginAsync(cluster, LateHolder.Wait);
        MembershipClient successor = await cluster.ConnectAsync(cluster[2]);
        HolderProcess heir = new(Environment.ProcessId, ProcessIdentity.Of(Environment.ProcessId)!.Value.StartTicks);
        HolderProcess guard = Holder with { Linger = TimeSpan.FromDays(49) };
        await successor.ReleaseHolderAsync(server.Stay.Id, Holder, CancellationToken.None);
        await server.Stay.AddHolderAsync(Holder with { HeirStartTicks = heir.StartTicks }, CancellationToken.None);
        await server.Stay.AddHolderAsync(guard, CancellationToken.None);
        await server.Stay.LeaveAsync(CancellationToken.None);
        _process.Kill();
        await _process.WaitForExitAsync();

        await successor.ReleaseHolderAsync(server.Stay.Id, guard, CancellationToken.None);
        await successor.ReleaseHolderAsync(new MemberId(0), heir, CancellationToken.None);

        Assert.Single((await other.ReadyWithAsync(1)).Members);
    }

    [Fact]
    public async Task Below_level_11_a_member_with_holders_is_expelled_so_that_no_other_waits_for_it()
    {
        await using var daemon = new Client.Tests.FakeDaemon { FeatureLevel = FeatureLevels.Renewal };
        daemon.Decide = _ => new CommandOutcome(OutcomeCode.Accepted, 1, 7, "");
        daemon.Grant(5, TimeSpan.FromMinutes(1));
        daemon.State.Groups.Add(new Client.Protocol.Group { Name = "g", Generation = 3, Phase = (uint)GroupPhase.Starting });
        await using MembershipClient client = await MembershipClient.ConnectAsync(daemon.SocketPath, CancellationToken.None);
        IGroupMembership stay = await client.JoinGroupAsync(
            s_options with { Holders = new HolderPolicy(LateHolder.Wait, TimeSpan.Zero) }, CancellationToken.None);
        await stay.AddHolderAsync(Holder, CancellationToken.None);

        await stay.LeaveAsync(CancellationToken.None);

        await Eventually.Holds(() => daemon.Commands.Any(each => each.GroupExpel is { Member: 7, Generation: 3 }), "expulsion");
        Assert.DoesNotContain(daemon.Commands, each => each.GroupLeave is not null);
        _process.Kill();
        await Eventually.Holds(() => daemon.Commands.Any(each => each.GroupLeave is { Member: 7, Holders.Count: 0 }), "a leave");
    }

    [Theory]
    [InlineData("Tgid:\t50", "Uid:\t990\t990\t990\t990", "Groups:\t", true)]
    [InlineData("Tgid:\t50", "Uid:\t1000\t1000\t1000\t1000", "Groups:\t27 991 ", true)]
    [InlineData("Tgid:\t50", "Uid:\t0\t0\t0\t0", "Groups:\t9910 ", false)]
    [InlineData("Tgid:\t49", "Uid:\t990\t990\t990\t990", "Groups:\t", false)]
    public void Only_a_process_of_the_members_user_or_group_may_be_killed(string tgid, string uid, string groups, bool may)
    {
        var holder = new Processes.Holder(new MemberId(7), new(50, 1), 990, 991, new(LateHolder.Kill, TimeSpan.Zero));

        Assert.Equal(may, holder.MayBeKilled([tgid, uid, "Gid:\t5\t5\t5\t5", groups]));
    }

    [Fact]
    public async Task The_policy_fence_has_the_node_of_an_evicted_holder_fenced()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        (_, Member server) = await BeginAsync(cluster, LateHolder.Fence);

        await server.Stay.EvictHolderAsync(Holder, CancellationToken.None);

        await cluster[1].WaitForEventAsync(
            each => each.FenceOpened is { Node: 2 } opened
                && opened.Reason.StartsWith($"process {_process.Id} did not release", StringComparison.Ordinal),
            "an operation against n2");
        await Eventually.Holds(() => cluster.Nodes.Any(node => !node.Driver.Orders.IsEmpty), "an order to its device");
        Assert.False(_process.HasExited);
    }

    [Fact]
    public async Task A_members_objection_refuses_a_join_and_leaves_the_group_alone()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        Member present = await Member.JoinAsync(
            cluster, cluster[1], s_options with { Inspect = asked => asked == "bad" ? "no route" : "" });
        await present.ReadyWithAsync(1);
        await Eventually.Ends(cluster[2].Runtime.CatchUpAsync(CancellationToken.None), "n2 to know whom to ask");

        MembershipException refusal = await Assert.ThrowsAsync<MembershipException>(
            () => Member.JoinAsync(cluster, cluster[2], s_options with { Admission = "bad" }));

        Assert.EndsWith("objects: no route", refusal.Message, StringComparison.Ordinal);
        await Member.JoinAsync(cluster, cluster[2], s_options with { Admission = "good" });
        Assert.Equal(2UL, (await present.ReadyWithAsync(2)).Generation.Value);
    }

    private static Task<GroupStall?> StallAtAsync(TestNode node) =>
        node.Runtime.ReadAsync((core, _) => core.State.FindGroup("g")!.Stall, CancellationToken.None);

    private async Task<(Member Other, Member Server)> BeginAsync(
        TestCluster cluster, LateHolder action, Evidence evidence = Evidence.ConfirmedByHuman)
    {
        GroupJoinOptions options = s_options with { RequiredEvidence = evidence };
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood), "the newest level");
        Member other = await Member.JoinAsync(cluster, cluster[1], options);
        Member server = await Member.JoinAsync(
            cluster, cluster[2], options with { Holders = new HolderPolicy(action, TimeSpan.FromMilliseconds(100)) });
        await other.ReadyWithAsync(2);
        Assert.Equal((true, FeatureLevels.Understood), (server.Stay.TracksHolders, server.Stay.FeatureLevel));
        await server.Stay.AddHolderAsync(Holder, CancellationToken.None);
        return (other, server);
    }
}
