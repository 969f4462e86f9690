using System.Net;
using System.Net.Sockets;
using Cluster.Client;
using Cluster.Membership;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

public sealed class JoinAdmissionTests
{
    [Tier(Tier.Shipped)]
    [Fact]
    public async Task Where_the_daemon_cannot_reach_a_member_only_the_joiners_own_probe_refuses_the_join()
    {
        using Socket closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        string endpoint = closed.LocalEndPoint!.ToString()!;
        GroupJoinOptions joiner = new("g", endpoint) { Admission = $"reach 2 7 {endpoint}" };
        await using TestCluster cluster = await TestCluster.StartAsync();
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood), "the newest level");
        Member present = await Member.JoinAsync(cluster, cluster[1], joiner with { KeyFingerprint = "key", Inspect = _ => "" });
        await present.ReadyWithAsync(1);
        await Eventually.Ends(cluster[2].Runtime.CatchUpAsync(CancellationToken.None), "n2 to know whom to ask");
        string question = $"reach {cluster[1].Id.Value} 0 {endpoint}";

        // The first makes no probe, like one of an earlier release.
        await Member.JoinAsync(cluster, cluster[2], joiner);
        await Member.JoinAsync(cluster, cluster[2], joiner with { Inspect = _ => "" });
        MembershipException refusal = await Assert.ThrowsAsync<MembershipException>(
            () => Member.JoinAsync(cluster, cluster[2], joiner with { Inspect = asked => asked == question ? "no route" : "" }));

        Assert.Contains("is cut off", refusal.Message, StringComparison.Ordinal);
    }

    [Tier(Tier.Shipped)]
    [Fact]
    public async Task The_only_member_gives_way_if_its_port_is_blocked_in_both_directions()
    {
        using Socket memberPort = Port(isOpen: false);
        using Socket joinerPort = Port(isOpen: true);
        await using TestCluster cluster = await TestCluster.StartAsync();
        await JoinAloneAsync(cluster, memberPort);

        await AssertRefusedAsync(cluster, cluster[2], ReachingNobody(joinerPort));

        await Eventually.Holds(
            () => cluster[2].Runtime.ReadAsync(
                (node, _) => node.State.Cuts.Any(cut => cut.Loser == 1 && cut.Groups.Contains("g")), CancellationToken.None),
            "the member on n1 to give way");
    }

    // Joiners with a wrong address reach the member's port. Those behind firewalls of their own do not.
    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Joiners_that_no_voter_reaches_are_refused_without_a_wait_or_a_cut(bool reachMember)
    {
        using Socket memberPort = Port(reachMember);
        using Socket joinerPort = Port(isOpen: false);
        await using TestCluster cluster = await TestCluster.StartAsync();
        await JoinAloneAsync(cluster, memberPort);
        bool hasProbed = false;
        GroupJoinOptions joiner = ReachingNobody(joinerPort) with
        {
            Inspect = _ =>
            {
                hasProbed = true;
                return "no route";
            },
        };

        await AssertRefusedAsync(cluster, cluster[2], joiner);
        await AssertRefusedAsync(cluster, cluster[3], joiner);

        Assert.False(hasProbed);
        Assert.Empty(await cluster[3].Runtime.ReadAsync((node, _) => node.State.Cuts.ToArray(), CancellationToken.None));
    }

    private static Socket Port(bool isOpen)
    {
        Socket port = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        if (isOpen)
        {
            port.Listen();
        }

        return port;
    }

    private static GroupJoinOptions ReachingNobody(Socket port) => new("g", port.LocalEndPoint!.ToString()!)
    {
        Admission = $"reach 2 7 {port.LocalEndPoint}",
        KeyFingerprint = "key",
        Inspect = _ => "no route",
    };

    private static async Task JoinAloneAsync(TestCluster cluster, Socket port)
    {
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Runtime.Status.FeatureLevel == FeatureLevels.Understood), "the newest level");
        Member only = await Member.JoinAsync(cluster, cluster[1], ReachingNobody(port));
        await only.ReadyWithAsync(1);
    }

    private static async Task AssertRefusedAsync(TestCluster cluster, TestNode node, GroupJoinOptions joiner)
    {
        await Eventually.Ends(node.Runtime.CatchUpAsync(CancellationToken.None), $"{node.Name} to know whom to ask");
        var refusal = await Assert.ThrowsAsync<MembershipException>(() => Member.JoinAsync(cluster, node, joiner));
        Assert.EndsWith("objects: no route", refusal.Message, StringComparison.Ordinal);
    }
}
