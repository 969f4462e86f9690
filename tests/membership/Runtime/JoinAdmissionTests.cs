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
}
