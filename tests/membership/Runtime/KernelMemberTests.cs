using System.Diagnostics;
using Cluster.Client;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>Kernel-held members with real daemons. No kernel takes part; a child process stands for a controller.</summary>
[Tier(Tier.Full)]
public sealed class KernelMemberTests
{
    private static readonly GroupJoinOptions s_join = GroupJoinOptions.ForKernel("Fs", "127.0.0.1");
    private static readonly GroupJoinOptions s_adopt = s_join with { Adopts = true };
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);

    [Sample]
    [Fact]
    public async Task A_member_outlives_its_controller_and_two_daemons_and_no_node_is_fenced()
    {
        await using TestCluster cluster = await StartAsync(node => node with { RestartGrace = s_grace });
        Member other = await Member.JoinAsync(cluster, cluster[1], s_join);
        using Timer reports = Report(other);
        using (Process controller = StartController(cluster[2]))
        {
            try
            {
                await other.ReadyWithAsync(2);
                var rival = await Assert.ThrowsAsync<MembershipException>(() => Member.JoinAsync(cluster, cluster[2], s_adopt));
                Assert.Contains($"controlled by process {controller.Id}", rival.Message, StringComparison.Ordinal);
            }
            finally
            {
                controller.Kill();
            }
        }

        await Eventually.Holds(() => HasLogged(cluster[2], "unless a new controller adopts it"), "the exit to be seen");
        Assert.Null(await cluster[2].Runtime.PrepareRestartAsync(s_grace, isDry: false));
        await cluster[2].KillAsync();
        await cluster[2].StartDaemonAsync();
        MembershipClient client = await cluster.ConnectAsync(cluster[2]);
        KernelGroup listed = Assert.Single(await Eventually.Ends(client.ListKernelGroupsAsync(default), "the list"));
        Member adopted = await Member.JoinAsync(cluster, cluster[2], s_adopt);
        Assert.Equal(new KernelGroup(s_join.Group, "Fs", adopted.Stay.Id), listed);
        Assert.Equal(3UL, (await adopted.ReadyWithAsync(2)).Generation.Value);

        Assert.False(await cluster[2].StopAsync());
        Assert.True(HasLogged(cluster[2], "still has kernel lock spaces or services (Fs)"));
        await cluster[2].StartDaemonAsync();
        await Eventually.Ends(adopted.Stay.LeaveAsync(7, default), "the leave");

        GroupMember gone = Assert.Single((await other.ReadyWithAsync(1)).Departed);
        Assert.Equal((listed.Member, DepartureCause.Left, 7u), (gone.Id, gone.Departure, gone.LeaveValue));
        Assert.DoesNotContain(cluster[1].Seen(), each => each.NodeDown is not null || each.FenceOpened is not null);
        Assert.True(await cluster[2].StopAsync());
    }

    [Fact]
    public async Task A_service_without_its_supervisor_outlives_a_stop_and_a_start_of_the_daemon()
    {
        await using TestCluster cluster = await StartAsync(node => node with { RestartGrace = s_grace });
        NodeRuntime holder = cluster[2].Runtime;
        await holder.SubmitAsync(new Command { ServiceWrite = new() { Name = "web", Value = "{}", Who = "ann" } }, default);
        ServiceReport claim = await holder.ReadAsync(
            (node, _) => new ServiceReport
            {
                Name = "web",
                Node = 2,
                Incarnation = node.Incarnation.Value,
                ServiceVersion = node.State.Services.Single().Version,
                Holds = true,
            },
            default);
        Assert.True((await holder.SubmitAsync(new Command { ServiceReport = claim }, default)).Accepted);

        Assert.False(await cluster[2].StopAsync());

        Assert.True(HasLogged(cluster[2], "(service:web): this node is fenced unless clusterd is back within 60 s"));
        await cluster[2].StartDaemonAsync();
        await cluster.WaitUntilUpAsync();
        Assert.DoesNotContain(cluster[1].Seen(), each => each.NodeDown is not null || each.FenceOpened is not null);
    }

    [Fact]
    public async Task A_member_that_is_not_adopted_gets_its_node_fenced_before_the_group_goes_on()
    {
        await using TestCluster cluster = await StartAsync(node => node);
        GroupJoinOptions options = s_join with { AcknowledgeWithin = TimeSpan.FromSeconds(8) };
        Member other = await Member.JoinAsync(cluster, cluster[1], options);
        using Timer reports = Report(other);
        Member abandoned = await Member.JoinAsync(cluster, cluster[2], options);
        await other.ReadyWithAsync(2);

        cluster[1].Driver.Before = cluster[3].Driver.Before = _ => cluster[2].KillAsync();
        await abandoned.Client.DisposeAsync();

        Assert.Equal(DepartureCause.Fenced, Assert.Single((await other.ReadyWithAsync(1)).Departed).Departure);
        FenceOpenedEvent opened = Assert.Single(cluster[1].Seen(), each => each.FenceOpened is not null).FenceOpened;
        Assert.Equal("n2", opened.Name);
        Assert.Contains("is hung or has exited", opened.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_crash_a_daemon_resumes_for_a_member_without_controller_or_waits_for_a_reboot()
    {
        await using TestCluster cluster = await StartAsync(node => node, size: 1);
        using (Process controller = StartController(cluster[1]))
        {
            await Eventually.Holds(() => HasLogged(cluster[1], "joined group"), "the join");
            await cluster[1].WaitForEventAsync(each => each.GroupReady is not null, "the acknowledgement");
            controller.Kill();
            await controller.WaitForExitAsync();
        }

        await cluster[1].KillAsync();
        await cluster[1].StartDaemonAsync();
        await (await Member.JoinAsync(cluster, cluster[1], s_adopt)).ReadyWithAsync(1);

        await cluster[1].KillAsync();
        await cluster[1].StartDaemonWithoutResumingAsync();
        await Eventually.Holds(() => HasLogged(cluster[1], "its kernel may still hold locks"), "the refusal");

        await cluster[1].KillAsync();
        await cluster[1].StartAsync();
        await (await Member.JoinAsync(cluster, cluster[1], s_join)).ReadyWithAsync(1);
    }

    [Fact]
    public async Task The_leave_of_a_client_whose_member_was_adopted_is_refused()
    {
        await using TestCluster cluster = await StartAsync(node => node, size: 1);
        Member former = await Member.JoinAsync(cluster, cluster[1], s_join);
        Member adopted = await Member.JoinAsync(cluster, cluster[1], s_adopt);

        var refusal = await Assert.ThrowsAsync<MembershipException>(() => former.Stay.LeaveAsync(default));

        Assert.Contains("does not control it", refusal.Message, StringComparison.Ordinal);
        await Eventually.Ends(adopted.Stay.LeaveAsync(default), "the leave");
        Assert.Empty(await adopted.Client.ListKernelGroupsAsync(default));
    }

    [Fact]
    public async Task A_leave_that_waits_for_a_leader_outlasts_its_controller()
    {
        await using TestCluster cluster = await StartAsync(node => node);
        Member member = await Member.JoinAsync(cluster, cluster[1], s_join);
        using (Report(member))
        {
            await member.ReadyWithAsync(1);
            Assert.True(await cluster[2].StopAsync());
            Assert.True(await cluster[3].StopAsync());
            await Eventually.Holds(() => !cluster[1].Runtime.Status.Log.IsLeader && !cluster[1].Runtime.IsQuorate, "no quorum");
        }

        // The answer to the second request shows that the daemon has read the first.
        _ = member.Stay.LeaveAsync(0, default);
        Assert.Single(await Eventually.Ends(member.Client.ListKernelGroupsAsync(default), "the list"));
        await member.Client.DisposeAsync();
        await cluster[2].StartDaemonAsync();

        await Eventually.Holds(() => HasLogged(cluster[1], "left group"), "the leave");
        Assert.True(await cluster[1].StopAsync());
    }

    [Fact]
    public async Task Below_feature_level_11_the_join_is_refused()
    {
        await using TestCluster cluster = await StartAsync(node => node with { FeatureLevel = FeatureLevels.Renewal }, size: 1);

        var refusal = await Assert.ThrowsAsync<MembershipException>(() => Member.JoinAsync(cluster, cluster[1], s_join));

        Assert.Contains("needs feature level 11", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<TestCluster> StartAsync(Func<NodeRuntimeOptions, NodeRuntimeOptions> change, int size = 3)
    {
        var cluster = new TestCluster(size);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = change(node.Options);
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitUntilUpAsync();
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == node.Options.FeatureLevel), "the feature level");
        return cluster;
    }

    private static Process StartController(TestNode node) => Process.Start(
        "dotnet",
        [Path.Combine(AppContext.BaseDirectory, "Cluster.Membership.Tests.dll"), "member", node.SocketPath, "kernel:Fs"]);

    private static Timer Report(Member member) => new(_ => member.Stay.Report(new MemberReport([], [])), null, 0, 500);

    private static bool HasLogged(TestNode node, string text) =>
        node.Log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));
}
