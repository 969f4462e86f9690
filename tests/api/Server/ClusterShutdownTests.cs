using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>All daemons of a cluster stop, and start again with the last one late.</summary>
[Tier(Tier.Full)]
public sealed class ClusterShutdownTests
{
    private const string DotNext = "consensus: { engine: dotnext }";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Sample]
    [Fact]
    public async Task One_request_stops_every_daemon_and_a_majority_starts_again()
    {
        await using ProcessNodes nodes = Nodes(3, "", hosted: [1, 2]);
        await StartAsync(nodes, 3);

        await OrderAsync(nodes);

        await nodes.LeftAsync(0, 1, 2);
        await nodes.StartAsync(1, 2);
        await nodes.UntilAsync(1, "two work without n1", now => States(now) == "left up up");
    }

    [Fact]
    public async Task Under_systemd_the_daemon_has_its_unit_stopped_and_waits_for_a_slow_member()
    {
        Dictionary<string, string> variables = new() { ["CLUSTER_UNIT"] = "test.service" };
        await using var nodes = new ProcessNodes(1) { Extra = "timing: wan", Environment = variables };
        string systemctl = Path.Combine(nodes.Folder, "systemctl");
        await File.WriteAllTextAsync(systemctl, "#!/bin/sh\necho \"$@\" > \"$0.asked\"\nkill $PPID\n", Cancellation);
        File.SetUnixFileMode(systemctl, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        variables["PATH"] = $"{nodes.Folder}:{Environment.GetEnvironmentVariable("PATH")}";
        await StartAsync(nodes, 1);
        await using MembershipClient client =
            await MembershipClient.ConnectAsync(Path.Combine(nodes.Folder, "n1-m.sock"), Cancellation);
        IGroupMembership member = await JoinAsync(client);

        await OrderAsync(nodes);
        await Task.Delay(TimeSpan.FromSeconds(15), Cancellation);
        await member.LeaveAsync(Cancellation);

        await nodes.LeftAsync(0);
        Assert.Equal("stop --no-block -- test.service\n", await File.ReadAllTextAsync($"{systemctl}.asked", Cancellation));
    }

    [Theory]
    [InlineData(3, "")]
    [InlineData(5, DotNext)]
    public async Task Idle_nodes_stop_without_quorum_and_are_not_fenced_for_being_late(int count, string extra)
    {
        await using ProcessNodes nodes = Nodes(count, extra);
        await StartAsync(nodes, count);
        for (int at = 0; at < count; at++)
        {
            nodes[at].Terminate();
            await nodes.LeftAsync(at);
        }

        await nodes.StartAsync([.. Enumerable.Range(0, count - 1)]);

        await nodes.UntilAsync(0, "the last one is missed", now =>
            now.GetProperty("attention").GetRawText().Contains($"n{count} has not returned", StringComparison.Ordinal));
        await CompleteAsync(nodes, count);
    }

    [Theory]
    [InlineData(3, "", false)]
    [InlineData(3, DotNext, false)]
    [InlineData(5, "", true)]
    [InlineData(3, DotNext, true)]
    public async Task The_last_node_keeps_quorum_until_it_has_left_its_group(int count, string extra, bool outlastsOthers)
    {
        await using ProcessNodes nodes = Nodes(count, extra);
        await StartAsync(nodes, count);
        int last = count - 1;
        int[] others = [.. Enumerable.Range(0, last)];
        await using (MembershipClient client =
            await MembershipClient.ConnectAsync(Path.Combine(nodes.Folder, $"n{count}-m.sock"), Cancellation))
        {
            IGroupMembership member = await JoinAsync(client);
            Array.ForEach(others, at => nodes[at].Terminate());
            await nodes.UntilAsync(last, "the others have left", now => States(now).Split("left").Length == count);
            await nodes.LeftAsync(outlastsOthers ? others : []);

            await member.LeaveAsync(Cancellation);
        }

        nodes[last].Terminate();
        await nodes.LeftAsync(outlastsOthers ? [last] : [.. others, last]);
        await nodes.StartAsync(others);
        if (!outlastsOthers)
        {
            await nodes.UntilAsync(0, "the others work", now => States(now).StartsWith("up up", StringComparison.Ordinal));
        }

        await CompleteAsync(nodes, count);
    }

    private static async Task<IGroupMembership> JoinAsync(MembershipClient client)
    {
        IGroupMembership member = await client.JoinGroupAsync(new GroupJoinOptions("data", "none"), Cancellation);
        GroupChange.Started started =
            await member.Changes.ReadAllAsync(Cancellation).OfType<GroupChange.Started>().FirstAsync(Cancellation);
        await member.AcknowledgeAsync(started.Generation, Cancellation);
        return member;
    }

    private static ProcessNodes Nodes(int count, string extra, params int[] hosted) => new(count)
    {
        Hosted = hosted,
        Extra = $"timing: {{ profile: wan, startupGrace: 10s }}\n{extra}",
        EnvironmentOf = _ => new() { ["CLUSTER_BOOT_ID"] = Guid.NewGuid().ToString() },
    };

    private static async Task StartAsync(ProcessNodes nodes, int count)
    {
        await nodes.StartAsync([.. Enumerable.Range(0, count)]);
        for (int at = 0; at < count; at++)
        {
            await nodes.AllUpAsync(at);
        }

        await nodes.UntilAsync(0, "the newest level", now =>
            now.GetProperty("featureLevel").GetUInt32() == FeatureLevels.Understood);
    }

    /// <summary>On a busy machine a node may be suspect for a moment.</summary>
    private static async Task OrderAsync(ProcessNodes nodes) => await Eventually.Holds(
        async () =>
        {
            const string Body = """{"who":"Ada","cluster":"test"}""";
            using HttpResponseMessage answer = await nodes.PostAsync(0, "/v1/cluster/shutdown", Body);
            return answer.StatusCode == HttpStatusCode.Accepted;
        },
        "the shutdown to be accepted");

    private static async Task CompleteAsync(ProcessNodes nodes, int count)
    {
        await nodes.StartAsync(count - 1);
        await nodes.AllUpAsync(0);
        await nodes.UntilAsync(0, "all vote", now => now.GetProperty("quorum").GetProperty("votes").GetInt32() == count);
        Assert.Contains("\"operations\":[]", await nodes.GetAsync(0, "/v1/fencing/operations"), StringComparison.Ordinal);
    }

    private static string States(JsonElement cluster) =>
        string.Join(' ', cluster.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("state").GetString()));
}
