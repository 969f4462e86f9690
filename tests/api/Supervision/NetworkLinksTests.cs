using System.Net;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Tests;

public sealed class NetworkLinksTests
{
    private static readonly IPAddress s_floating = IPAddress.Parse("192.0.2.100");

    [Fact]
    public void An_address_follows_the_smallest_network_that_contains_it()
    {
        NetworkLinks links = new(() => [Link("wide", true, 16), Link("narrow", false, 24)]);

        Assert.False(links.HasCarrier(s_floating));
        Assert.True(links.HasCarrier(IPAddress.Parse("192.0.3.100")));
        Assert.Null(links.HasCarrier(IPAddress.Parse("198.51.100.1")));
    }

    [Fact]
    public async Task An_interface_that_loses_its_addresses_with_its_carrier_is_still_followed()
    {
        NetworkLinks.Link link = Link("eth1", true, 24);
        NetworkLinks links = new(() => [link]);
        Assert.True(links.HasCarrier(s_floating));

        link = link with { IsUp = false, Addresses = [] };
        await Eventually.Holds(() => links.HasCarrier("eth1") == false, "the next reading");

        Assert.False(links.HasCarrier(s_floating));
    }

    private static NetworkLinks.Link Link(string name, bool isUp, int bits) =>
        new(name, isUp, [(IPAddress.Parse("192.0.2.1"), bits)]);
}
