using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Cli.Tests;

/// <summary>L4: status, doctor, groups, the documents and the metrics name each stall and its cause.</summary>
public sealed class StallTests
{
    [Theory]
    [InlineData(LogStallCause.Replication, "replication", "n2 answers heartbeats but takes no log entries", "(firewall, MTU)")]
    [InlineData(LogStallCause.FollowerDisk, "follower-disk", "log writes on n2 are not synced to disk", "data folder on n2")]
    [InlineData(LogStallCause.LeaderDisk, "leader-disk", "log writes on n2 are not synced to disk", "data folder on n2")]
    public async Task Stopped_commits_are_serious(LogStallCause cause, string word, string problem, string remedy)
    {
        FakeCluster cluster = Stalled(new LogStall(true, cause, [Node(2, cause), Node(3, LogStallCause.Silent)]));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        string line = $"the leader n1 can't commit: {problem}; n3 does not answer; no failed node is declared down or fenced";

        await AssertShowsAsync(api, "status", 4, line, remedy);
        await AssertShowsAsync(api, "doctor", 4, $"serious cluster {line}", remedy);
        JsonElement stall = (await api.GetAsync("/v1/quorum")).GetProperty("stall");
        Assert.True(stall.GetProperty("commitsStopped").GetBoolean());
        Assert.Equal(word, stall.GetProperty("cause").GetString());
        Assert.Equal(
            [
                $"cluster_commit_stalled{{cause=\"{word}\"}} 1",
                $"cluster_node_stalled{{cause=\"{word}\",node=\"n2\"}} 1",
                "cluster_node_stalled{cause=\"silent\",node=\"n3\"} 1",
            ],
            await RaisedAsync(api));
    }

    [Fact]
    public async Task Stopped_commits_without_a_known_cause_are_not_healthy()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Stalled(new LogStall(true, LogStallCause.Unknown, [])));

        await AssertShowsAsync(api, "status", 4, "commit: the cause is not known", "wait if a voter is catching up");
        Assert.Equal(["cluster_commit_stalled{cause=\"unknown\"} 1"], await RaisedAsync(api));
    }

    [Fact]
    public async Task One_stalled_node_is_a_warning_even_if_it_also_could_not_be_fenced()
    {
        FakeCluster cluster = Stalled(new LogStall(false, LogStallCause.Forwarding, [Node(3, LogStallCause.Forwarding)]));
        cluster.Nodes[2] = cluster.Nodes[2] with { Readiness = FenceReadiness.NotReady };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);

        await AssertShowsAsync(api, "status", 4, "requests from n3 do not reach the leader n1", "between n1 and n3");
        await AssertShowsAsync(api, "doctor", 4, "warning cluster requests from n3 do not reach the leader n1");
        Assert.Equal(["cluster_node_stalled{cause=\"forwarding\",node=\"n3\"} 1"], await RaisedAsync(api));
    }

    [Theory]
    [InlineData(GroupStallCause.Hung, GroupState.Ready, "hung", "resume or end that process on n3; otherwise it is expelled")]
    [InlineData(GroupStallCause.Unreachable, GroupState.Starting, "unreachable", "check the network and firewalls")]
    [InlineData(GroupStallCause.Holder, GroupState.Stopped, "holder", "clusterctl fence n3 --reason TEXT")]
    public async Task A_stalled_group_is_serious_in_any_state(GroupStallCause cause, GroupState state, string word, string remedy)
    {
        var member = new GroupMember(new MemberId(12), 0, new NodeId(3), "n3", new Incarnation(13), "127.0.0.1:7303");
        var cluster = new FakeCluster();
        cluster.Groups.Add(StallProjection.With(Orders(state), new GroupStall(cause, member, "process 4711 is at fault")));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        const string Line = "group orders is stalled: process 4711 is at fault";

        await AssertShowsAsync(api, "status", 4, Line, remedy);
        await AssertShowsAsync(api, "doctor", 4, $"serious cluster {Line}", remedy);
        await AssertShowsAsync(api, "groups", 0, $"stalled ({word})", Line, remedy);
        await AssertShowsAsync(api, "groups orders", 0, Line, remedy);
        JsonElement stall = (await api.GetAsync("/v1/groups/orders")).GetProperty("stall");
        Assert.Equal(word, stall.GetProperty("cause").GetString());
        Assert.Equal(("n3", 12), (stall.GetProperty("node").GetString(), stall.GetProperty("member").GetInt32()));
        Assert.Equal([$"cluster_group_stalled{{cause=\"{word}\",group=\"orders\"}} 1"], await RaisedAsync(api));
    }

    [Fact]
    public void A_hung_member_that_its_daemon_will_end_is_given_that_deadline_first()
    {
        var member = new GroupMember(new MemberId(12), 0, new NodeId(3), "n3", new Incarnation(13), "127.0.0.1:7303");
        var stall = new GroupStall(GroupStallCause.Hung, member, "process 4711 is at fault");

        string remedy = StallProjection.With(Orders(GroupState.Ready), stall, TimeSpan.FromSeconds(15)).Stall!.Remedy;

        Assert.StartsWith(
            "resume or end that process on n3; otherwise clusterd ends it after 15000 ms", remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cut_is_serious_although_its_group_grants_again()
    {
        var cluster = new FakeCluster
        {
            Groups = [Orders(GroupState.Ready)],
            Cuts = StallProjection.CutsOf(
                [new() { From = 3, To = 2, Loser = 2, Endpoint = "n2:7300", Groups = { "orders" } }], id => $"n{id.Value}"),
        };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        const string Line = "n2 is cut off from n3: it gets no locks in orders; connections fail to n2:7300";

        await AssertShowsAsync(api, "status", 4, Line);
        await AssertShowsAsync(api, "doctor", 4, $"serious links {Line}");
        string metrics = await api.Client.GetStringAsync("/metrics");
        Assert.Contains("cluster_node_cut_off{node=\"n2\"} 1", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_stall_the_fields_are_absent_and_the_metrics_are_zero()
    {
        var cluster = new FakeCluster();
        cluster.Groups.Add(StallProjection.With(Orders(GroupState.Ready), null));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);

        await AssertShowsAsync(api, "status", 0, "test: healthy");
        Assert.DoesNotContain("\"stall\"", await api.Client.GetStringAsync("/v1/cluster"), StringComparison.Ordinal);
        Assert.Empty(await RaisedAsync(api));
        string metrics = await api.Client.GetStringAsync("/metrics");
        Assert.Contains("cluster_commit_stalled{cause=\"replication\"} 0", metrics, StringComparison.Ordinal);
    }

    private static StalledNode Node(uint number, LogStallCause cause) => new(new NodeId(number), cause);

    private static FakeCluster Stalled(LogStall stall) => new() { Stall = StallProjection.Of(stall, id => $"n{id.Value}") };

    private static GroupDocument Orders(GroupState state) => new()
    {
        Name = "orders",
        Url = "/v1/groups/orders",
        State = state,
        Generation = 4,
        RequiredEvidence = Evidence.ObservedOff,
        Members = [new GroupMemberDocument(12, 0, "n3", 13, "127.0.0.1:7303", 4)],
        Departed = [],
        WaitsFor = [],
    };

    private static async Task AssertShowsAsync(ApiFixture api, string command, int exitCode, params string[] texts)
    {
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(exitCode, await terminal.RunAsync(command.Split(' ')));
        string shown = string.Join(' ', terminal.Out.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        Assert.All(texts, text => Assert.Contains(text, shown, StringComparison.Ordinal));
    }

    private static async Task<string[]> RaisedAsync(ApiFixture api) =>
    [
        .. (await api.Client.GetStringAsync("/metrics")).Split('\n')
            .Where(line => line.Contains("_stalled{", StringComparison.Ordinal) && !line.EndsWith(" 0", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal),
    ];
}
