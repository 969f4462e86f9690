using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>L4: nothing bad, unknown or stale is shown as good, by any surface.</summary>
public sealed class BadStateTests
{
    public static TheoryData<string> States => [.. BadStates.All.Keys];

    [Theory]
    [MemberData(nameof(States))]
    public async Task Every_surface_reports_it_and_names_the_cause(string state)
    {
        BadStates.Row row = BadStates.All[state];
        await using ApiFixture api = await ApiFixture.StartAsync(BadStates.Make(state));

        await Surfaces.AssertAllNameAsync(api.Address.ToString(), row.Cause, row.Text, row.Quorum, row.Readiness);
        Assert.Contains("\ncluster_healthy 0\n", await api.Client.GetStringAsync("/metrics"), StringComparison.Ordinal);
        Assert.Equal("live", (await api.GetAsync("/healthz/live")).GetProperty("status").GetString());
    }

    [Fact]
    public async Task The_cluster_that_the_table_starts_from_is_healthy_on_every_surface()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(BadStates.Healthy());
        foreach (string command in new[] { "status", "doctor", "quorum", "readiness" })
        {
            Assert.DoesNotContain("needs attention", await RunAsync(api, 0, command), StringComparison.Ordinal);
        }

        Assert.Matches("(?m)^n2 +up .* for 5 min", await RunAsync(api, 0, "status"));
        Assert.Contains("\ncluster_healthy 1\n", await api.Client.GetStringAsync("/metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_quorum_the_state_is_last_known_and_has_an_age()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(BadStates.Make("two of three dead"));

        string status = await RunAsync(api, 4, "status");
        Assert.Contains("no quorum: 1 of 3 votes up, 2 needed", status, StringComparison.Ordinal);
        Assert.Contains("last known state, from 12 s ago", status, StringComparison.Ordinal);
        Assert.Matches(@"(?m)^n3 +unknown .* unknown .* silent for 12 s +\(last known: up\)", status);
        Assert.Matches(@"not heard +n2 \(silent for 12 s\) n3", await RunAsync(api, 4, "quorum"));
        Assert.DoesNotContain(" up ", await RunAsync(api, 0, "nodes"), StringComparison.Ordinal);
        Assert.DoesNotMatch("(?m)^ok +(cluster|votes|lease|links|fencing|set-aside|reach) ", await RunAsync(api, 4, "doctor"));
        Assert.All((await api.GetAsync("/v1/fencing/readiness")).GetProperty("nodes").EnumerateArray(), node =>
            Assert.Equal(("unknown", true), (node.GetProperty("readiness").GetString(), node.GetProperty("stale").GetBoolean())));
        JsonElement quorum = await api.GetAsync("/v1/quorum");
        Assert.Equal((1, 12_000), (quorum.GetProperty("votesUp").GetInt32(), quorum.GetProperty("staleMs").GetInt32()));
    }

    [Fact]
    public async Task A_daemon_that_has_not_replayed_its_log_does_not_say_that_members_never_joined()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(BadStates.Make("restarted without quorum"));

        string shown = await RunAsync(api, 4, "status") + await RunAsync(api, 0, "nodes", "show", "n3");
        Assert.Contains("not confirmed since this daemon started", shown, StringComparison.Ordinal);
        Assert.DoesNotMatch("never joined|absent", shown);
    }

    [Theory]
    [InlineData(180, 170, 1)]
    [InlineData(180, 40, 2)]
    [InlineData(60_000, 690, 2)]
    [InlineData(60_000, 710, 1)]
    public async Task Without_quorum_a_vote_counts_only_if_it_was_heard_since(int lostMs, int silentMs, int votes)
    {
        FakeCluster cluster = BadStates.Make("two of three dead");
        cluster.SinceLeader = TimeSpan.FromMilliseconds(lostMs);
        cluster.Peers[2] = FakeCluster.Link(2, TimeSpan.FromMilliseconds(silentMs));

        Assert.Equal(votes, (await cluster.ReadAsync(default)).Quorum.VotesUp);
    }

    [Fact]
    public async Task A_follower_relies_on_its_leader_for_another_follower_unless_its_own_link_fails()
    {
        var cluster = new FakeCluster { Self = "n2", Role = ConsensusRole.Follower };
        cluster.Peers[3] = FakeCluster.Link(3, null);
        ClusterDocument idle = await cluster.ReadAsync(default);
        cluster.Peers[3] = FakeCluster.Link(3, null, new TimeoutException("timed out"));
        ClusterDocument failing = await cluster.ReadAsync(default);

        Assert.Equal((true, 3, ContactKind.ViaLeader), (idle.Healthy, idle.Quorum.VotesUp, idle.Nodes[2].Contact!.Kind));
        Assert.Equal((false, 2, ContactKind.None), (failing.Healthy, failing.Quorum.VotesUp, failing.Nodes[2].Contact!.Kind));
    }

    [Fact]
    public async Task Ages_do_not_change_the_ETag()
    {
        FakeCluster cluster = BadStates.Make("two of three dead");
        string before = ClusterTag.Of(await cluster.ReadAsync(default));
        (cluster.SinceLeader, cluster.Peers[3]) = (TimeSpan.FromHours(1), FakeCluster.Link(3, TimeSpan.FromHours(1)));

        Assert.Equal(before, ClusterTag.Of(await cluster.ReadAsync(default)));
    }

    [Fact]
    public async Task A_script_can_accept_one_cause_and_the_probes_are_not_affected()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(BadStates.Make("no fence device"));

        string shown = await RunAsync(api, 0, "status", "--ignore", "no-fence-device");
        Assert.Contains("no fence device", shown, StringComparison.Ordinal);
        Assert.Equal("ready", (await api.GetAsync("/healthz/ready")).GetProperty("status").GetString());
        await RunAsync(api, 2, "status", "--ignore", "no-fence-devices");
        BadStates.All["slow disk"].Arrange(api.Cluster);
        await RunAsync(api, 4, "status", "--ignore", "no-fence-device");
    }

    [Theory]
    [InlineData(Evidence.LeaseExpired, 0, AttentionSeverity.Warning)]
    [InlineData(Evidence.ConfirmedByHuman, 1, AttentionSeverity.Serious)]
    public async Task Devices_are_missed_only_if_a_lock_space_needs_fencing(Evidence other, int items, AttentionSeverity ofDown)
    {
        FakeCluster cluster = BadStates.Make("no fence device");
        cluster.Groups =
        [
            LockAnswers.Group("jobs") with { RequiredEvidence = Evidence.LeaseExpired },
            LockAnswers.Group("other") with { RequiredEvidence = other },
        ];
        Assert.Equal(items, (await cluster.ReadAsync(default)).Attention.Count(item => item.Cause == "no-fence-device"));

        BadStates.All["node down"].Arrange(cluster);

        ClusterDocument seen = await cluster.ReadAsync(default);
        Assert.Equal(ofDown, Assert.Single(seen.Attention, item => item.Cause == AttentionCauses.NodeDown).Severity);
    }

    [Fact]
    public async Task Arbiters_and_a_cluster_of_one_need_no_fence_device()
    {
        FakeCluster cluster = BadStates.Make("no fence device");
        NodeDocument bare = cluster.Nodes[2];
        cluster.Nodes[2] = bare with { Arbiter = true };
        Assert.Empty((await cluster.ReadAsync(default)).Attention);
        cluster.Nodes = [bare];
        Assert.Empty((await cluster.ReadAsync(default)).Attention);
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 0)]
    public async Task The_answering_nodes_unknown_readiness_counts_unless_it_is_an_arbiter(bool isArbiter, int exitCode)
    {
        FakeCluster cluster = BadStates.Healthy();
        cluster.Nodes[0] = cluster.Nodes[0] with { Readiness = FenceReadiness.Unknown, Arbiter = isArbiter };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);

        await RunAsync(api, exitCode, "readiness");
        await RunAsync(api, exitCode, "readiness", "n1");
    }

    [Theory]
    [InlineData(12u, 4, "fencing of n1 is not probed yet")]
    [InlineData(11u, 0, "no known problem, but fencing of n1 is unknown")]
    public async Task An_unknown_readiness_is_not_called_healthy_and_stops_no_upgrade(uint level, int exitCode, string text)
    {
        FakeCluster cluster = BadStates.Healthy();
        cluster.Nodes = [.. cluster.Nodes.Select(node => node with { FeatureLevel = level })];
        cluster.Nodes[0] = cluster.Nodes[0] with { Readiness = FenceReadiness.Unknown };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);

        Assert.Contains(text, await RunAsync(api, exitCode, "status"), StringComparison.Ordinal);
    }

    private static Task<string> RunAsync(ApiFixture api, int exitCode, params string[] args) =>
        Surfaces.RunAsync(api.Address.ToString(), exitCode, args);
}
