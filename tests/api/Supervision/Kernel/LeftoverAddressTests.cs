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

    private static Planning.Supervision.ResourceOrder Address(string ip, int prefix) =>
        Agent("IPaddr2", $"ip={ip}", $"cidr_netmask={prefix}", "nic=one");
}
