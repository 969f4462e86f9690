using System.Diagnostics;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>A daemon that is restarted on the same boot keeps its members.</summary>
[Tier(Tier.Full)]
public sealed class RestartTests
{
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);

    [Sample]
    [Theory]
    [InlineData(ConsensusEngine.BuiltIn, 3, false)]
    [InlineData(ConsensusEngine.BuiltIn, 2, true)]
    public async Task The_leader_restarts_for_longer_than_a_lease_and_its_member_notices_no_change(
        ConsensusEngine engine, int size, bool twoNode)
    {
        await using var cluster = new TestCluster(size, engine: engine);
        foreach (TestNode each in cluster.Nodes)
        {
            each.Options = each.Options with { Quorum = new QuorumPolicy { TwoNode = twoNode } };
        }

        await Task.WhenAll(cluster.Nodes.Select(each => each.StartAsync()));
        await cluster.WaitUntilUpAsync();
        TestNode node = await cluster.LeaderAsync();
        Member member = await Member.JoinAsync(cluster, node, "g");
        await member.ReadyWithAsync(1);
        (Incarnation incarnation, IReadOnlyList<GroupChange> changes) = (node.Runtime.Status.Incarnation, member.Changes());

        await ExitAsync(node, s_grace);
        await Eventually.Holds(() => BootTime.Now > member.Client.Lease.Deadline + TestCluster.Timing.Tolerance, "the tolerance");
        Assert.False(member.Client.Lease.IsHeld);
        await node.StartDaemonAsync();
        await Eventually.Holds(() => member.Client.Lease.IsHeld, "the lease to come back");
        await Eventually.Holds(async () => !await IsRestartingAsync(node, node), "the restart to be over");

        Assert.Equal(incarnation, node.Runtime.Status.Incarnation);
        Assert.Equal(changes, member.Changes());
        Assert.DoesNotContain(node.Seen(), each => each.NodeDown is not null || each.FenceOpened is not null);
        Assert.All(cluster.Nodes, each => Assert.Empty(each.Driver.Orders));
        await member.Stay.LeaveAsync(CancellationToken.None);
        Assert.True(await node.StopAsync());
    }

    [Theory]
    [InlineData(ConsensusEngine.DotNext, 3, false)]
    [InlineData(ConsensusEngine.BuiltIn, 1, false)]
    public Task Nor_on_the_other_engine_or_alone(ConsensusEngine engine, int size, bool twoNode) =>
        The_leader_restarts_for_longer_than_a_lease_and_its_member_notices_no_change(engine, size, twoNode);

    [Fact]
    public async Task What_happens_meanwhile_reaches_the_member_and_what_it_asks_meanwhile_is_answered()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        var options = new GroupJoinOptions("g", "127.0.0.1:1") { Inspect = question => $"re: {question}" };
        Member member = await Member.JoinAsync(cluster, cluster[2], options);
        await member.ReadyWithAsync(1);

        await ExitAsync(cluster[2], s_grace);
        Member other = await Member.JoinAsync(cluster, cluster[1], "g");
        Task<IGroupMembership> joining = member.Client.JoinGroupAsync(new GroupJoinOptions("h", "127.0.0.1:2"), default);
        IReadOnlyList<string> waits = await cluster[1].Runtime.ReadAsync(
            (node, now) => node.WaitsFor(node.State.FindGroup("g")!, now), default);
        await cluster[2].StartDaemonAsync();

        Assert.Contains("the restart of clusterd on n2", waits);
        await other.ReadyWithAsync(2);
        await member.ReadyWithAsync(2);
        Assert.Equal([1UL, 2UL], member.Changes().OfType<GroupChange.Started>().Select(start => start.Generation.Value));
        Assert.Equal("h", (await Eventually.Ends(joining, "the join")).Group);
        Assert.Equal("re: state", await Eventually.Ends(
            cluster[1].Runtime.InspectAsync(cluster[2].Id, member.Stay.Id, "state", default), "the inspection"));
    }

    [Fact]
    public async Task A_member_that_dies_meanwhile_is_taken_out_and_no_node_is_fenced()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        Member other = await Member.JoinAsync(cluster, cluster[1], "g");
        string program = Path.Combine(AppContext.BaseDirectory, "Cluster.Membership.Tests.dll");
        using Process process = Process.Start("dotnet", [program, "member", cluster[2].SocketPath, "g"]);
        try
        {
            await other.ReadyWithAsync(2);
            await ExitAsync(cluster[2], s_grace);
        }
        finally
        {
            process.Kill();
        }

        await cluster[2].StartDaemonAsync();

        await other.ReadyWithAsync(1);
        Assert.DoesNotContain(cluster[1].Seen(), each => each.NodeDown is not null);
    }

    [Fact]
    public async Task The_holder_of_a_member_that_had_left_is_still_waited_for()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        var options = new GroupJoinOptions("g", "127.0.0.1:1") { Holders = new HolderPolicy(LateHolder.Wait, s_grace) };
        Member other = await Member.JoinAsync(cluster, cluster[1], "g");
        Member server = await Member.JoinAsync(cluster, cluster[1], options);
        await server.ReadyWithAsync(2);
        var holder = new HolderProcess(Environment.ProcessId, ProcessIdentity.Of(Environment.ProcessId)!.Value.StartTicks);
        await server.Stay.AddHolderAsync(holder, default);
        await server.Stay.LeaveAsync(default);

        await ExitAsync(cluster[1], s_grace);
        int logged = cluster[1].Log.Lines.Count;
        await cluster[1].StartDaemonAsync();
        await Eventually.Holds(
            () => cluster[1].Log.Lines.Skip(logged).Any(line => line.Contains("locks wait for", StringComparison.Ordinal)),
            "the wait");

        Assert.Equal(2, other.Changes().OfType<GroupChange.Started>().Last().Members.Count);
        await server.Client.ReleaseHolderAsync(server.Stay.Id, holder, default);
        await other.ReadyWithAsync(1);
    }

    [Fact]
    public async Task A_daemon_that_is_late_finds_its_incarnation_ended_and_so_does_its_member()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(withDevices: false);
        Member member = await Member.JoinAsync(cluster, cluster[2], "g");
        Incarnation before = cluster[2].Runtime.Status.Incarnation;

        await ExitAsync(cluster[2], TimeSpan.FromSeconds(3));
        await cluster[1].WaitForEventAsync(each => each.NodeDown?.Node == 2, "the node to be down");
        await cluster[2].StartDaemonAsync();
        await Eventually.Ends(member.Following, "the end of the membership");
        await member.Stay.LeaveAsync(default);
        await cluster[2].WaitUntilUpAsync();

        Assert.True(cluster[2].Runtime.Status.Incarnation.Value > before.Value);
    }

    [Fact]
    public async Task A_crash_keeps_the_members_if_no_other_node_has_noticed_it()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        Member member = await Member.JoinAsync(cluster, cluster[1], "g");
        await member.ReadyWithAsync(1);
        await UntilRestartIsPossibleAsync(cluster[1]);

        await cluster[1].KillAsync();
        await cluster[1].StartDaemonAsync();
        await Member.JoinAsync(cluster, cluster[1], "g");

        await member.ReadyWithAsync(2);
    }

    [Fact]
    public async Task Without_quorum_the_restart_is_refused_and_a_program_without_a_handler_refuses_the_request()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 2);
        await UntilRestartIsPossibleAsync(cluster[1]);
        await cluster[2].KillAsync();
        await Eventually.Holds(() => !cluster[1].Runtime.IsQuorate, "the lease to end");

        RestartRefusal? refusal = await cluster[1].Runtime.PrepareRestartAsync(s_grace, isDry: false);
        Assert.Contains("needs quorum", refusal?.Reason, StringComparison.Ordinal);
        Assert.True(refusal!.IsTemporary);
        using RawClient client = await RawClient.HelloAsync(cluster[1].SocketPath, 5);
        await client.SendAsync(new ClientMessage { Restart = new Restart { Request = 1 } });
        Assert.False((await client.NextAsync(message => message.Result is not null)).Result.Accepted);
    }

    private static Task UntilRestartIsPossibleAsync(TestNode node) => Eventually.Holds(
        async () => await node.Runtime.PrepareRestartAsync(s_grace, isDry: true) is null, $"{node.Name} to be able to restart");

    private static Task<bool> IsRestartingAsync(TestNode asked, TestNode about) =>
        asked.Runtime.ReadAsync((node, _) => node.State.FindNode(about.Id)!.IsRestarting, default);

    private static async Task ExitAsync(TestNode node, TimeSpan grace)
    {
        await UntilRestartIsPossibleAsync(node);
        Assert.Null(await node.Runtime.PrepareRestartAsync(grace, isDry: false));
        await node.KillAsync();
    }
}
