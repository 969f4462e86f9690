using System.Net;
using System.Net.Sockets;
using Cluster.Client;
using Cluster.Client.Protocol;
using Cluster.Locks.Hosting;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

// 192.0.2.0/24 and 2001:db8::/32 are for documentation (RFC 5737, RFC 3849): no machine has them, and nothing is sent to them.
public sealed class DefaultAddressTests
{
    [Theory]
    [InlineData("127.0.0.2:7100 127.0.0.3:7100", "127.0.0.2", 0)]
    [InlineData("192.0.2.1:7100 [2001:db8::1]:7100 127.0.0.3:7100", "127.0.0.3", 0)]
    [InlineData("192.0.2.1:7100", "127.0.0.1", 1)]
    [InlineData("0.0.0.0:7100", "127.0.0.1", 0)]
    [InlineData("", "127.0.0.1", 0)]
    public async Task The_default_is_the_first_local_address_of_the_node(string addresses, string used, int warnings)
    {
        CapturingLogger logger = new();
        Assert.Equal(IPAddress.Parse(used), await JoinAsync(addresses, new LockSpaceSettings { Name = "s", Logger = logger }));
        Assert.Equal(warnings, logger.Count(4105));
    }

    [Fact]
    public async Task A_name_is_looked_up()
    {
        CapturingLogger logger = new();
        IPAddress used = await JoinAsync("localhost:7100 127.0.0.3:7100", new LockSpaceSettings { Name = "s", Logger = logger });
        Assert.Contains(used, await Dns.GetHostAddressesAsync("localhost"));
    }

    [Fact]
    public async Task An_address_that_the_user_chose_is_kept()
    {
        LockSpaceSettings unset = new() { Name = "s" };
        Assert.Equal(new IPEndPoint(IPAddress.Loopback, 0), unset.ListenAddress);
        LockSpaceSettings chosen = unset with { ListenAddress = new IPEndPoint(IPAddress.Loopback, 0) };
        Assert.Equal(IPAddress.Loopback, await JoinAsync("127.0.0.2:7100", chosen with { Weight = 2 }));
        Assert.Equal(IPAddress.Parse("127.0.0.2"), await JoinAsync("127.0.0.2:7100", unset with { Weight = 2 }));
    }

    [Theory]
    [InlineData("0.0.0.0:7300", "192.0.2.1:7100", "192.0.2.1:7300")]
    [InlineData("0.0.0.0:7300", "n1.example:7100", "n1.example:7300")]
    [InlineData("0.0.0.0:7300", "[2001:db8::1]:7100 192.0.2.1:7100", "192.0.2.1:7300")]
    [InlineData("[::]:7300", "[2001:db8::1]:7100 192.0.2.1:7100", "[2001:db8::1]:7300")]
    [InlineData("[::]:7300", "192.0.2.1:7100", "192.0.2.1:7300")]
    [InlineData("0.0.0.0:7300", "", "127.0.0.1:7300")]
    [InlineData("192.0.2.9:7300", "192.0.2.1:7100", "192.0.2.9:7300")]
    public void A_wildcard_is_advertised_as_the_address_of_the_node(string listener, string addresses, string advertised) =>
        Assert.Equal(advertised, NodeAddresses.ToAdvertise(IPEndPoint.Parse(listener), Connect(new(), addresses).Current));

    [Theory]
    [InlineData("not connected", false)]
    [InlineData("not connected", true)]
    [InlineData("not added", false)]
    [InlineData("not added", true)]
    [InlineData("not moved", false)]
    [InlineData("not moved", true)]
    public async Task The_address_is_chosen_when_the_daemon_has_caught_up(string state, bool isWildcard)
    {
        ScriptedCluster cluster = new();
        ScriptedNode node = cluster.AddNode("n1");
        node.Addresses = ["127.0.0.2:7100"];
        MembershipSnapshot present = cluster.SnapshotAt(node) with { Version = 2, Incarnation = node.Incarnation };
        NodeSnapshot former = node.Snapshot with { Incarnation = default, Addresses = ["127.0.0.3:7100"] };
        node.Show(state switch
        {
            "not connected" => MembershipSnapshot.None,
            "not added" => present with { Version = 1, Incarnation = default, Nodes = [] },
            _ => present with { Version = 1, Incarnation = default, Nodes = [former] },
        });
        LockSpaceSettings settings = new() { Name = "s" };
        settings = isWildcard ? settings with { ListenAddress = new IPEndPoint(IPAddress.Any, 0) } : settings;
        node.Lease.RunOut();

        Task<LockSpace> joining = LockManager.JoinAsync(cluster.Connect(node), settings);
        node.Show(present);
        node.Lease.Renew();

        await using LockSpace space = await Eventually.Ends(joining, "the join");
        Assert.StartsWith("127.0.0.2:", Assert.Single(cluster.MembersOf("s")).Endpoint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lease_that_is_ahead_of_the_events_does_not_end_the_wait()
    {
        using TemporaryFolder folder = new();
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(folder["m.sock"]));
        listener.Listen();
        await using MembershipClient client = MembershipClient.Start(folder["m.sock"]);
        using Socket daemon = await Eventually.Ends(listener.AcceptAsync(), "the connection");
        LeaseUpdate lease = new() { Incarnation = 2, DeadlineNs = BootTime.Now.Nanoseconds + 600_000_000_000 };
        Send(new() { Welcome = new() { Node = 1, Lease = lease, Snapshot = new() } });
        await Eventually.Holds(() => client.Current.HoldsLease, "the lease");

        Task<MembershipSnapshot> waiting = NodeAddresses.WhenCurrentAsync(client, CancellationToken.None);
        Send(new() { Event = new() { Index = 1, NodeAdded = new() { Node = 1, Addresses = { "127.0.0.2:7100" } } } });
        Send(new() { Event = new() { Index = 2, NodeUp = new() { Node = 1, Incarnation = 2 } } });

        MembershipSnapshot view = await Eventually.Ends(waiting, "the wait");
        Assert.Equal("127.0.0.2:9", NodeAddresses.ToAdvertise(new IPEndPoint(IPAddress.Any, 9), view));

        void Send(ServerMessage message) => daemon.Send(MemberFrames.Encode(message));
    }

    [Theory]
    [InlineData("no incarnation", false)]
    [InlineData("no incarnation", true)]
    [InlineData("no nodes", false)]
    public async Task A_callers_own_client_joins_with_incomplete_snapshots(string gap, bool isLeaseLate)
    {
        ScriptedCluster cluster = new();
        ScriptedNode node = cluster.AddNode("n1");
        MembershipSnapshot whole = cluster.SnapshotAt(node) with { Version = 1, Incarnation = node.Incarnation };
        node.Show(gap == "no nodes" ? whole with { Nodes = [] } : whole with { Incarnation = default });
        if (isLeaseLate)
        {
            node.Lease.RunOut();
        }

        Task<LockSpace> joining = LockManager.JoinAsync(cluster.Connect(node), new() { Name = "s" });
        node.Lease.Renew();
        node.Show(node.Shown! with { Version = 2 });

        await using LockSpace space = await Eventually.Ends(joining, "the join");
        Assert.Single(cluster.MembersOf("s"));
    }

    private static ScriptedClient Connect(ScriptedCluster cluster, string addresses)
    {
        ScriptedNode node = cluster.AddNode("n1");
        node.Addresses = addresses.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return cluster.Connect(node);
    }

    private static async Task<IPAddress> JoinAsync(string addresses, LockSpaceSettings settings)
    {
        ScriptedCluster cluster = new();
        await using LockSpace space = await LockManager.JoinAsync(Connect(cluster, addresses), settings);
        return IPEndPoint.Parse(Assert.Single(cluster.MembersOf("s")).Endpoint).Address;
    }
}
