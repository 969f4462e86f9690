using System.Net.Sockets;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using CommandOutcome = Cluster.Membership.CommandOutcome;

namespace Cluster.Api.Cli.Tests;

/// <summary>What operators and programs see of a suspect node.</summary>
public sealed class SuspicionTests
{
    private readonly FakeCluster _cluster = BadStates.Healthy();

    public SuspicionTests()
    {
        _cluster.Nodes[1] = _cluster.Nodes[1] with { Suspect = new(DateTime.UtcNow.AddSeconds(-2), "tolerance", 6000) };
        _cluster.Groups = [LockAnswers.Group("disks") with { Waits = [new("suspect", "", "n2"), new("ack", "", "n1")] }];
    }

    [Fact]
    public async Task One_finding_stands_for_its_link_its_log_and_its_groups()
    {
        _cluster.Peers[2] = FakeCluster.Link(2, TimeSpan.FromSeconds(2), new TimeoutException("timed out"));
        _cluster.Stall = new LogStallDocument(false, LogStallKind.Replication, [new("n2", LogStallKind.Replication)]);

        AttentionDocument item = Assert.Single((await _cluster.ReadAsync(default)).Attention);

        Assert.Equal((AttentionCauses.NodeSuspect, AttentionSeverity.Warning, true), (item.Cause, item.Severity, item.Transient));
        Assert.EndsWith("wait in disks", item.Problem, StringComparison.Ordinal);
        Assert.Matches("for 6 s.*clusterctl fence n2", item.Remedy);
    }

    [Fact]
    public async Task It_blocks_locks_in_a_lock_space_that_has_set_it_aside()
    {
        GroupDocument group = _cluster.Groups[0];
        _cluster.Groups[0] = group with { Members = [.. group.Members.Where(member => member.Node != "n2")] };

        AttentionDocument item = Assert.Single((await _cluster.ReadAsync(default)).Attention);

        Assert.EndsWith("wait in disks", item.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fault_that_explains_the_silence_and_a_wait_for_another_node_are_still_reported()
    {
        _cluster.Peers[2] = FakeCluster.Link(2, null, new SocketException((int)SocketError.HostNotFound));
        _cluster.Groups[0] = _cluster.Groups[0] with { Waits = [new("suspect", "", "n2"), new("fencing", "", "n3")] };

        Assert.Equal(
            [AttentionCauses.NodeSuspect, AttentionCauses.GroupWaiting, AttentionCauses.NameNotResolved],
            (await _cluster.ReadAsync(default)).Attention.Select(item => item.Cause));
    }

    [Fact]
    public async Task A_wait_without_limit_that_blocks_locks_needs_an_operator()
    {
        _cluster.Nodes[1] = _cluster.Nodes[1] with { Maintenance = true, Suspect = new(DateTime.UnixEpoch, "maintenance") };

        AttentionDocument item = Assert.Single((await _cluster.ReadAsync(default)).Attention);

        Assert.Equal((AttentionSeverity.Serious, false), (item.Severity, item.Transient));
        Assert.Matches("clusterctl fence n2.*clusterctl confirm n2", item.Remedy);
    }

    [Fact]
    public async Task A_follower_does_not_count_its_vote_and_shows_the_silence_that_the_leader_saw()
    {
        (_cluster.Self, _cluster.Role) = ("n3", ConsensusRole.Follower);
        _cluster.Peers[2] = FakeCluster.Link(2, TimeSpan.FromDays(1));

        ClusterDocument seen = await _cluster.ReadAsync(default);

        Assert.Equal((2, _cluster.Nodes[1].Suspect!.Since), (seen.Quorum.VotesUp, seen.Nodes[1].Contact!.Since));
    }

    [Theory]
    [InlineData(4500, ContactKind.None)]
    [InlineData(200, ContactKind.Direct)]
    public async Task It_counts_as_heard_only_after_a_message_within_a_lease(int silentMs, ContactKind expected)
    {
        _cluster.Timing = Membership.MembershipTiming.Wan;
        _cluster.Peers[2] = FakeCluster.Link(2, TimeSpan.FromMilliseconds(silentMs));

        Assert.Equal(expected, (await _cluster.ReadAsync(default)).Nodes[1].Contact!.Kind);
    }

    [Fact]
    public async Task It_is_up_for_programs_and_suspect_for_operators_and_is_not_asked()
    {
        _cluster.OnInspect = (member, _) => member == 11 ? LockAnswers.Member() : throw new InvalidOperationException("asked");
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        string endpoint = api.Address.ToString();

        Assert.Equal("up", (await api.GetAsync("/v1/nodes/n2")).GetProperty("state").GetString());
        Assert.Matches("(?m)^n2 +suspect ", await Surfaces.RunAsync(endpoint, 4, "status"));
        Assert.Matches("silent since .*; tolerance: 6 s allowed", await Surfaces.RunAsync(endpoint, 0, "nodes", "show", "n2"));
        Assert.Matches("n2 was not asked .*: it is suspect", await Surfaces.RunAsync(endpoint, 4, "doctor"));
        Assert.Contains("its node is suspect", await api.Client.GetStringAsync("/v1/locks/disks"), StringComparison.Ordinal);
        string[] metrics = (await api.Client.GetStringAsync("/metrics")).Split('\n');
        Assert.Contains("""cluster_node_state{node="n2",state="up"} 1""", metrics);
        Assert.Contains("""cluster_node_flags{flag="suspect",node="n2"} 1""", metrics);
        Assert.Contains("""cluster_node_suspect_groups{node="n2"} 1""", metrics);
    }

    [Fact]
    public async Task A_confirmation_fails_if_the_node_is_heard_before_it_takes_effect()
    {
        _cluster.OnSubmit = (_, _) =>
        {
            _cluster.Nodes[1] = _cluster.Nodes[1] with { Suspect = null };
            return Task.FromResult(new CommandOutcome(Membership.OutcomeCode.Accepted, 9, 0, ""));
        };
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(ExitCode.Refused, await terminal.RunAsync("confirm", "n2", "--who", "ann", "--yes"));
        Assert.Contains("n2 was heard again", terminal.Error, StringComparison.Ordinal);
    }
}
