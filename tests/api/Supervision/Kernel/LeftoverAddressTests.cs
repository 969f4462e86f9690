using Cluster.Api.Supervision;
using static Cluster.Api.Cli.Tests.Enclosure;

namespace Cluster.Api.Cli.Tests;

/// <summary>The real agent IPaddr2, which looks only at one interface and netmask.</summary>
[Tier(Tier.Default)]
public sealed class LeftoverAddressTests
{
    [Fact]
    public Task An_address_is_left_over_wherever_it_could_answer() => RunAsync(async () =>
    {
        Shell("""
            ip -batch - <<END
            link add one up type veth peer name two
            link add quiet up arp off type veth peer name down
            link set two up
            address add 192.0.2.1/24 dev one
            address add 2001:db8::1/64 dev one nodad
            address add 192.0.2.10/32 dev down label down:web
            address add 2001:db8::10/128 dev two nodad
            address add 192.0.2.11/24 dev one
            address add 192.0.2.11/32 dev lo
            address add 192.0.2.11/32 dev quiet
            address add 2001:db8::11/64 dev one nodad
            address add fe80::11/64 dev two nodad
            END
            """);

        Assert.Matches("delete 192.0.2.10/32 dev down$", await ProbeAsync(Address("192.0.2.10", 24)));
        Assert.Matches("2001:db8::10 is still on two", await ProbeAsync(Address("2001:DB8:0::10", 64)));
        Assert.Null(await StopAsync(Address("192.0.2.11", 24)));
        Assert.Null(await StopAsync(Address("2001:db8::11", 64)));
        Assert.Null(await StopAsync(Address("fe80::11", 64)));
    });

    [Fact]
    public Task A_stop_removes_the_address_only_where_a_start_would_put_it() => RunAsync(async () =>
    {
        Shell("""
            ip -batch - <<END
            link add quiet up arp off type veth peer name other
            link add one up type veth peer name two
            link set two up
            link set other up
            address add 192.0.2.1/24 dev one
            address add 192.0.2.10/32 dev quiet
            address add 192.0.2.10/24 dev one
            address add 192.0.2.11/32 dev other
            address add 192.0.2.11/24 dev one
            address add 2001:db8::1/64 dev one nodad
            address add 2001:db8::10/128 dev quiet nodad
            address add 2001:db8::10/64 dev one nodad
            END
            """);

        Assert.Null(await StopAsync(Agent("IPaddr2", "ip=192.0.2.10")));
        Assert.Null(await StopAsync(Agent("IPaddr2", "ip=2001:db8::10")));
        Assert.Matches("delete 192.0.2.11/32 dev other$", await StopAsync(Agent("IPaddr2", "ip=192.0.2.11")));
        Assert.Equal("192.0.2.10/32 2001:db8::10/128", AddressesOf("quiet"));
        Assert.Equal("192.0.2.1/24 2001:db8::1/64", AddressesOf("one"));

        // Without a route, the agent alone would not find it.
        Shell("ip address add 192.0.2.12/24 dev one; ip link set one down");
        Assert.Null(await StopAsync(Agent("IPaddr2", "ip=192.0.2.12")));
        Assert.Equal("192.0.2.1/24", AddressesOf("one"));
    });

    [Fact]
    public Task The_first_address_of_a_network_does_not_take_the_others_with_it() => RunAsync(async () =>
    {
        Shell("""
            ip link add one up type veth peer name two
            for link in all one; do echo 0 >/proc/sys/net/ipv4/conf/$link/promote_secondaries; done
            ip address add 192.0.2.10/24 dev one
            ip address add 192.0.2.11/24 dev one
            """);

        Assert.Null(await StopAsync(Address("192.0.2.10", 24)));

        Assert.Equal("192.0.2.11/24", AddressesOf("one"));
    });

    [Fact]
    public Task Reading_the_interfaces_costs_nothing_for_a_route() => RunAsync(() =>
    {
        const int Routes = 5000;
        Shell($"""
            ip link add one up type veth peer name two
            ip link set two up
            ip address add 2001:db8::1/64 dev one nodad
            seq -f 'route add 2001:db8:%g::/48 via 2001:db8::2' {Routes} | ip -batch -
            """);
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.NotNull(new NetworkLinks().HasCarrier("one"));
        Assert.Equal("one", Local.VariablesOf(Agent("IPaddr2", "ip=2001:db8::1"), [])["OCF_RESKEY_nic"]);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Routes * 50);
        return Task.CompletedTask;
    });

    private static string AddressesOf(string link) =>
        Shell($"ip -oneline address show dev {link} scope global | awk '{{ print $4 }}' | xargs");

    private static ResourceOrder Address(string ip, int prefix) =>
        Agent("IPaddr2", $"ip={ip}", $"cidr_netmask={prefix}", "nic=one");
}
