using System.Net;
using System.Net.NetworkInformation;
using Cluster.Runtime.Links;

namespace Cluster.Runtime.Tests.Links;

/// <summary>Reads this machine's interfaces, and sends nothing.</summary>
public sealed class CarrierWatchTests
{
    private static readonly IPAddress s_absent = IPAddress.Parse("203.0.113.77");

    [Theory]
    [InlineData("127.0.0.9")]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public void An_address_without_a_cable_of_its_own_never_lacks_a_carrier(string address) =>
        Assert.True(CarrierWatch.HasCarrier([IPAddress.Parse(address)]));

    [Fact]
    public void An_address_that_was_removed_has_none() => Assert.False(CarrierWatch.HasCarrier([s_absent]));

    [Fact]
    public void One_link_that_is_up_is_enough() => Assert.All(
        NetworkInterface.GetAllNetworkInterfaces().Where(link => link.OperationalStatus == OperationalStatus.Up)
            .SelectMany(link => link.GetIPProperties().UnicastAddresses),
        each => Assert.True(CarrierWatch.HasCarrier([s_absent, each.Address]), $"{each.Address}"));
}
