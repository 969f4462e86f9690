using System.Net;
using System.Net.Sockets;
using Cluster.Locks.Hosting;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Server;
using Cluster.Transport;

namespace Cluster.Locks.Networks.Tests;

public sealed class PathRuleTests
{
    // As release 0.7.0 writes it.
    private const string Header =
        "# Written by 'clusterctl init', and read by lockd.service. 'lockd --help' lists all options.\n";
    private const string Options = "LOCKD_OPTIONS=\"--listen 127.0.0.2:0 --space default\"\n";

    [Theory]
    [InlineData("192.0.2.1:9", "192.0.2.1:1 [2001:db8::1]:2 b.test:3", "[2001:db8::1]:9 b.test:9")]
    [InlineData("192.0.2.2:9", "192.0.2.1:1 192.0.2.2:1", "192.0.2.1:9")]
    [InlineData("192.0.2.1:9", "a.test:1 b.test:1", "b.test:9")]
    [InlineData("b.test:9", "a.test:1 B.test:1", "a.test:9")]
    [InlineData("192.0.2.1:9", "192.0.2.1:1 192.0.2.1:2 0.0.0.0:3 127.0.0.1:4", "")]
    [InlineData("192.0.2.7:9", "192.0.2.1:1 192.0.2.2:1", "")]
    [InlineData("[fe80::1%7]:9", "[fe80::1%5]:1 [fe80::2%6]:1", "[fe80::2%4]:9")]
    [InlineData("memory/1", "192.0.2.1:1 192.0.2.2:1", "")]
    public void A_member_at_one_address_of_its_node_is_sought_at_the_others(string advertised, string addresses, string others)
    {
        ScriptedCluster cluster = new();
        ScriptedNode self = cluster.AddNode("n1"), peer = cluster.AddNode("n2");
        self.Addresses = ["[fe80::8%3]:1", "[fe80::9%4]:1"];
        peer.Addresses = addresses.Split(' ');
        NameCache names = new(_ => [], TimeProvider.System);
        names.Restore("a.test", [IPAddress.Parse("192.0.2.1")]);

        MemberPaths paths = new(new LinkAddress(peer.Id, advertised), () => cluster.SnapshotAt(self), names);

        Assert.Equal(others.Split(' ').Select(LinkAddress.TryParse).OfType<EndPoint>(), paths.Others());
    }

    [Theory]
    [InlineData("all", null, "127.0.0.2:1 127.0.0.3:1", true)]
    [InlineData(null, Header + Options, "127.0.0.2:1 127.0.0.3:1", true)]
    [InlineData("listen", Header + Options, "127.0.0.2:1 127.0.0.3:1", false)]
    [InlineData(null, Header + Options, "127.0.0.3:1 127.0.0.2:1", false)]
    [InlineData(null, Header + "#" + Options, "127.0.0.2:1 127.0.0.3:1", false)]
    [InlineData(null, Options, "127.0.0.2:1 127.0.0.3:1", false)]
    [InlineData(null, null, "127.0.0.2:1 127.0.0.3:1", false)]
    public async Task An_address_that_an_operator_chose_is_not_widened(string? word, string? file, string addresses, bool isWide)
    {
        ScriptedCluster cluster = new();
        ScriptedNode node = cluster.AddNode("n1");
        node.Addresses = addresses.Split(' ');
        IPEndPoint listen = IPEndPoint.Parse("127.0.0.2:0");
        CapturingLogger logger = new();
        NodeNetworks networks = new(() => cluster.SnapshotAt(node), NetworksOption.ScopeOf(word, listen, file));

        await using MemberNetwork network = MemberNetwork.Listen(listen, node.Id, logger, networks);

        using Socket other = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        Exception? taken = Record.Exception(() => other.Bind(IPEndPoint.Parse($"127.0.0.3:{network.EndPoint.Port}")));
        Assert.Equal((isWide, isWide ? 0 : 1), (taken is SocketException, logger.Count(4108)));
    }

    [Fact]
    public async Task A_former_address_in_the_log_does_not_keep_a_node_off_its_other_networks()
    {
        ScriptedCluster cluster = new();
        ScriptedNode node = cluster.AddNode("n1");
        node.Addresses = ["127.0.0.4:1", "127.0.0.3:1"];
        node.Show(cluster.SnapshotAt(node) with { Version = 1 });
        CapturingLogger logger = new();
        NodeNetworks networks = new(() => node.Shown!, ListenScope.NodeIfFirst);
        await using MemberNetwork network = MemberNetwork.Listen(IPEndPoint.Parse("127.0.0.2:0"), node.Id, logger, networks);
        Assert.Equal(0, logger.Count(4108));

        node.Addresses = ["127.0.0.2:1", "127.0.0.3:1"];
        node.Show(cluster.SnapshotAt(node) with { Version = 2, Incarnation = node.Incarnation });

        await Eventually.Holds(() => logger.Count(4107) == 1, "a listener on the second network");
    }
}
