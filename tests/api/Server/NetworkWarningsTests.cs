using System.Net;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Api.Server.Tests;

public sealed class NetworkWarningsTests
{
    [Fact]
    public void Names_in_use_that_are_slow_or_stale_are_listed()
    {
        MachineReadings readings = new()
        {
            Names =
            [
                new("good", [IPAddress.Loopback], TimeSpan.Zero, HasFailed: false, IsInUse: true),
                new("slow", [IPAddress.Loopback], TimeSpan.FromSeconds(5), HasFailed: false, IsInUse: true),
                new("stale", [IPAddress.Loopback], TimeSpan.Zero, HasFailed: true, IsInUse: true),
                new("removed", [], TimeSpan.Zero, HasFailed: true, IsInUse: false),
            ],
            UncachedDevices = ["pdu"],
            DistantVoters = ["n2"],
        };

        var warnings = MachineWarnings.Of("n1", readings, (TimeSpan.FromSeconds(1), default), null, DateTimeOffset.UnixEpoch);

        Assert.Equal(
            [WarningCauses.NameLookup, WarningCauses.DeviceName, WarningCauses.RoundTrip], warnings.Select(each => each.Cause));
        Assert.EndsWith(": slow (5.0 s), stale (fails; still using 127.0.0.1)", warnings[0].Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(200, true)]
    public void A_round_trip_is_judged_by_the_timing(int ms, bool isTooLongForLan)
    {
        PeerPathStatus path = new(default, true, true, 0, 0, 0, 0, null, TimeSpan.Zero, TimeSpan.FromMilliseconds(ms), 0, 0);
        PeerLinkStatus[] voters = [new(new NodeId(2), "n2", true, true, null, 0, 0, 0, [path], 0, 0)];

        Assert.Equal(isTooLongForLan, NetworkWarnings.Distant(voters, MembershipTiming.Lan).Contains("n2"));
        Assert.Empty(NetworkWarnings.Distant(voters, MembershipTiming.Wan));
    }

    [Theory]
    [InlineData("ipmi", "address", "bmc.test", "bmc.test", false)]
    [InlineData("redfish", "address", "fd00::1", null, false)]
    [InlineData("webhook", "statusUrl", "https://hook.test:8443/power", "hook.test", false)]
    [InlineData("kubernetes", "node", "n1", "kubernetes.default.svc", false)]
    [InlineData("exec", "ip", "pdu.test", null, true)]
    [InlineData("exec", "ip", "192.0.2.1", null, false)]
    public void A_device_name_is_cached_or_reported(string agent, string key, string value, string? cached, bool isReported)
    {
        var device = new FenceDevice("power", agent, ["n1"], new Dictionary<string, string> { [key] = value });

        Assert.Equal(cached, AgentNames.CachedNamesOf(device).SingleOrDefault());
        Assert.Equal(isReported, AgentNames.ResolvesByItself(device));
    }
}
