using System.Diagnostics;
using Cluster.Client.Protocol;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

[Tier(Tier.Default)]
public sealed class MemberProcessTests
{
    [Fact]
    public async Task A_killed_client_process_leaves_its_group_without_a_fence()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        Member survivor = await Member.JoinAsync(cluster, cluster[1], "g");
        using Process process = StartMember(cluster[2], "g");
        string? line = await Eventually.Ends(process.StandardOutput.ReadLineAsync(), "the member process to join");
        Assert.StartsWith("joined m", line, StringComparison.Ordinal);
        await survivor.ReadyWithAsync(2);

        process.Kill();

        await survivor.ReadyWithAsync(1);
        await cluster[1].WaitForEventAsync(each => each.GroupStop?.Departed.Count > 0, "the stop");
        ClusterEvent stop = cluster[1].Seen().Last(each => each.GroupStop?.Departed.Count > 0);
        Assert.Equal(line, $"joined m{Assert.Single(stop.GroupStop.Departed)}");
        Assert.DoesNotContain(cluster[1].Seen(), each => each.NodeDown is not null || each.FenceOpened is not null);
        await Eventually.Holds(() => cluster[2].Runtime.LocalMembers.Count == 0, "n2 to forget the stay");
    }

    [Fact]
    public async Task Those_for_whom_a_killed_process_held_something_have_time_to_notice()
    {
        TimeSpan grace = TimeSpan.FromSeconds(1);
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        Member other = await Member.JoinAsync(cluster, cluster[1], "g");
        using Process process = StartMember(cluster[1], "g", grace);
        await Eventually.Ends(process.StandardOutput.ReadLineAsync(), "the member process to join");
        await other.ReadyWithAsync(2);
        long killed = Stopwatch.GetTimestamp();
        process.Kill();
        await other.ReadyWithAsync(1);
        Assert.True(Stopwatch.GetElapsedTime(killed) >= grace);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_process_that_ended_while_it_waited_for_a_quorum_never_becomes_a_member(bool isNodeStartedAnew)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 2);
        TestNode node = cluster[1];
        await cluster[2].KillAsync();
        if (isNodeStartedAnew)
        {
            await node.KillAsync();
            await node.StartAsync();
        }

        await Eventually.Holds(() => node.Runtime.Status.Log.Leader.IsNone, "the quorum to be lost");
        using (Process process = StartMember(node, "g"))
        {
            Assert.Equal("asks", await Eventually.Ends(process.StandardError.ReadLineAsync(), "the process to ask"));
            await Task.Delay(200, TestContext.Current.CancellationToken);
            process.Kill();
        }

        // Its end is noticed by looking: a client's process is looked at twice a second.
        await Task.Delay(1000, TestContext.Current.CancellationToken);
        await cluster[2].StartAsync();
        await cluster.WaitUntilUpAsync();
        Member living = await Member.JoinAsync(cluster, node, "g");
        await living.ReadyWithAsync(1);
        Assert.All(node.Seen().Where(each => each.GroupStart is not null), each => Assert.Equal([living.Stay.Id.Value], each.GroupStart.Members.Select(member => member.Member)));
    }

    [Fact]
    public async Task A_process_that_closes_its_socket_but_lives_stays_a_member_and_may_come_back()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        RequestResult joined;
        using (RawClient first = await RawClient.HelloAsync(cluster[1].SocketPath, process: 5))
        {
            joined = await first.JoinAsync(request: 1, "g", nonce: 77);
            Assert.True(joined.Accepted, joined.Detail);
        }

        await Eventually.Holds(
            () => cluster[1].Log.Lines.Any(line => line.Contains("closed its connection but is still running", StringComparison.Ordinal)),
            "the server to notice the closed connection");
        Assert.Single(cluster[1].Runtime.LocalMembers);
        Assert.DoesNotContain(cluster[1].Seen(), each => each.GroupStop is not null);

        // The same request again, on the next connection, finds the same stay; leaving it then works.
        using RawClient second = await RawClient.HelloAsync(cluster[1].SocketPath, process: 5);
        Assert.Equal(joined.Member, (await second.JoinAsync(request: 1, "g", nonce: 77)).Member);
        await second.SendAsync(new ClientMessage { LeaveGroup = new LeaveGroup { Request = 2, Group = "g", Member = joined.Member } });
        Assert.True((await second.NextAsync(message => message.Result?.Request == 2)).Result.Accepted);
        await Eventually.Holds(() => cluster[1].Runtime.LocalMembers.Count == 0, "the stay to be gone");
        await cluster[1].WaitForEventAsync(each => each.GroupStop?.Departed.Contains(joined.Member) == true, "the stop");
    }

    [Fact]
    public async Task What_is_no_member_protocol_is_refused_with_a_reason()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        string path = cluster[1].SocketPath;

        using var noHello = new RawClient(path);
        await noHello.SendAsync(new ClientMessage { JoinGroup = new JoinGroup { Request = 1, Group = "g" } });
        Assert.Contains("Hello", (await noHello.NextAsync(_ => true)).Refused.Detail, StringComparison.Ordinal);

        using var future = new RawClient(path);
        await future.SendAsync(new ClientMessage { Hello = new Hello { Version = 2 } });
        Assert.Equal(RefusalReason.Version, (await future.NextAsync(_ => true)).Refused.Reason);

        using var huge = new RawClient(path);
        await huge.SendBytesAsync([255, 255, 255, 127]);
        Assert.Contains("announced", (await huge.NextAsync(_ => true)).Refused.Detail, StringComparison.Ordinal);

        using var garbage = new RawClient(path);
        await garbage.SendBytesAsync([3, 0, 0, 0, 255, 255, 255]);
        Assert.Equal(RefusalReason.Protocol, (await garbage.NextAsync(_ => true)).Refused.Reason);
    }

    [Fact]
    public async Task A_daemon_that_stops_waits_for_a_living_member_and_names_it()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes.First(each => !each.Runtime.Status.Log.IsLeader);
        using Process process = StartMember(node, "deaf");
        await Eventually.Ends(process.StandardOutput.ReadLineAsync(), "the member process to join");
        try
        {
            Task<bool> stopping = node.StopAsync();
            await Eventually.Holds(
                () => node.Log.Lines.Any(line => line.Contains($" of deaf (process {process.Id})", StringComparison.Ordinal)),
                "the daemon to name the process");

            // Longer than a daemon waits for a member that no exit would remove.
            await Assert.ThrowsAsync<TimeoutException>(() => stopping.WaitAsync(TimeSpan.FromSeconds(8)));
            Assert.False(process.HasExited);
            process.Kill();
            Assert.True(await Eventually.Ends(stopping, "the node to leave"));
        }
        finally
        {
            process.Kill();
        }
    }

    [Theory]
    [InlineData("silent", "was hung")]
    [InlineData("deaf", "kept its node from stopping")]
    public async Task A_member_at_fault_is_ended_and_named_and_its_node_is_not_fenced(string group, string fault)
    {
        await using TestCluster cluster = await TestCluster.StartEndingProcessesAsync();
        Member survivor = await Member.JoinAsync(cluster, cluster[1], group);
        using Process process = StartMember(cluster[2], group);
        try
        {
            await survivor.ReadyWithAsync(2);
            if (group == "deaf")
            {
                Assert.True(await Eventually.Ends(cluster[2].StopAsync(), "n2 to leave"));
            }

            string named = $"clusterd ended process {process.Id} (dotnet), which {fault}";
            await cluster[1].WaitForEventAsync(
                each => each.GroupStop?.Reason.EndsWith(named, StringComparison.Ordinal) == true, named);
            await survivor.ReadyWithAsync(1);
            Assert.DoesNotContain(cluster[1].Seen(), each => each.FenceOpened is not null);
        }
        finally
        {
            process.Kill();
        }
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_member_that_does_not_report_is_ended_only_once_it_stops_computing()
    {
        await using TestCluster cluster = await TestCluster.StartEndingProcessesAsync();
        using Process process = StartMember(cluster[2], "busy");
        try
        {
            await Eventually.Holds(
                async () => await cluster[2].Runtime.ReadAsync(
                    static (node, _) => node.State.FindGroup("busy")?.Members.Any(each => each.IsHung) == true,
                    CancellationToken.None),
                "the member to be recorded as hung");

            Task exited = process.WaitForExitAsync();
            await Assert.ThrowsAsync<TimeoutException>(() => exited.WaitAsync(TimeSpan.FromSeconds(8)));
            await process.StandardInput.WriteLineAsync();
            await Eventually.Ends(exited, "the idle member to be ended");
            await Eventually.Holds(
                () => cluster[2].Log.Lines.Any(line => line.Contains("which was hung", StringComparison.Ordinal)), "the reason");
        }
        finally
        {
            process.Kill();
        }
    }

    private static Process StartMember(TestNode node, string group, TimeSpan grace = default)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Cluster.Membership.Tests.dll");
        var start = new ProcessStartInfo("dotnet", [program, "member", node.SocketPath, group, $"{grace.TotalMilliseconds}"]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.RedirectStandardInput = true;

        // As in lockd. On a loaded machine a spinning thread always waits for a CPU, so its process counts as busy.
        start.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";
        return Process.Start(start)!;
    }
}
