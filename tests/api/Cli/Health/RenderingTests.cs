using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>All screens show a node and a service alike, and a cause before its effects.</summary>
public sealed class RenderingTests
{
    private readonly FakeCluster _cluster = new();

    [Theory]
    [InlineData("status", "n2 +up .* maintenance")]
    [InlineData("status", "not fenced automatically: n2")]
    [InlineData("readiness", "not fenced automatically: n2")]
    [InlineData("nodes", "n2 +up .* maintenance")]
    public async Task Maintenance_is_shown(string command, string pattern)
    {
        _cluster.Nodes[1] = _cluster.Nodes[1] with { Maintenance = true };
        Assert.Matches(pattern, await RunAsync(command));
    }

    [Theory]
    [InlineData("status")]
    [InlineData("service list")]
    public async Task A_service_is_not_shown_as_running_by_a_node_without_quorum(string command)
    {
        _cluster.RunWebService();
        (_cluster.Quorate, _cluster.Leader) = (false, null);
        Assert.Matches(@"web +unknown \(last known: running\)", await RunAsync(command));
    }

    [Fact]
    public async Task A_node_that_is_down_comes_before_the_service_that_waits_for_it()
    {
        _cluster.RunWebService();
        ClusterDocument known = await _cluster.ReadAsync(default);
        known = known with
        {
            Nodes = [.. known.Nodes.Select(node => node.Name == "n2" ? node with { State = NodeState.Down } : node)],
            Services = [known.Services![0] with { State = ServiceState.AwaitsFencing, Node = "n2" }],
        };
        LocalFacts facts = new()
        {
            Now = DateTime.UtcNow,
            Timing = Membership.MembershipTiming.Lan,
            SinceQuorum = TimeSpan.Zero,
            Peers = new Dictionary<uint, Runtime.PeerLinkStatus>(),
            Votes = new Dictionary<uint, int>(),
            Condition = new(),
        };

        Assert.Equal(["node-down", "service-waiting"], Advisor.Judge(known, facts).Attention.Take(2).Select(item => item.Cause));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(120, true)]
    public async Task A_voter_that_has_just_left_is_not_proposed_for_removal(int minutes, bool isProposed)
    {
        _cluster.Nodes[2] = _cluster.Nodes[2] with { State = NodeState.Left, ChangedAt = DateTime.UtcNow.AddMinutes(-minutes) };
        Assert.Equal(isProposed, (await RunAsync("status")).Contains("nodes remove n3", StringComparison.Ordinal));
    }

    private async Task<string> RunAsync(string command)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        var terminal = new Terminal(api.Address.ToString());
        await terminal.RunAsync(command.Split(' '));
        return terminal.Out;
    }
}
