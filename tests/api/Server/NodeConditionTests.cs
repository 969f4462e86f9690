using System.Net;
using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Runtime;
using Cluster.Runtime.Links;
using Cluster.Runtime.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Api.Server.Tests;

/// <summary>What a node observes itself for its status.</summary>
public sealed class NodeConditionTests
{
    [Theory]
    [InlineData("host1", "127.0.1.1", "remote", "its name host1 resolves to 127.0.1.1 there, but n2 is at 192.0.2.2")]
    [InlineData("host1", "::1", "192.0.2.7", "its name host1 resolves to ::1 there, but n2 is at 192.0.2.7")]
    [InlineData("host1", "192.0.2.1", "remote", null)]
    [InlineData("localhost", "127.0.0.1", "localhost", null)]
    [InlineData("host1", "127.0.1.1", "unknown", null)]
    [InlineData("127.0.0.1", "127.0.0.1", "remote", null)]
    public async Task A_name_on_loopback_is_found_if_a_peer_is_elsewhere(string own, string bound, string peer, string? found)
    {
        var check = new LoopbackCheck(
            host => host == "unknown"
                ? throw new SocketException((int)SocketError.HostNotFound)
                : Task.FromResult<IPAddress[]>([host == "localhost" ? IPAddress.Loopback : IPAddress.Parse("192.0.2.2")]),
            NullLogger.Instance);

        await check.RunAsync(
            new PeerAddress(own, 7100), [new(IPAddress.Parse(bound), 7100)], [new NodePeer(new NodeId(2), "n2", peer, 7100)]);

        Assert.Equal(found, check.Found);
    }

    [Fact]
    public void A_disk_is_slow_from_the_third_slow_sync_until_a_minute_later()
    {
        var time = new FakeTimeProvider();
        var syncs = new RecentSyncs(time);
        TimeSpan slow = TimeSpan.FromSeconds(1);
        syncs.Add(slow);
        syncs.Add(slow);
        Assert.Equal(TimeSpan.Zero, syncs.Median);
        syncs.Add(slow);
        Assert.Equal(slow, syncs.Median);
        time.Advance(TimeSpan.FromSeconds(61));
        Assert.Equal(TimeSpan.Zero, syncs.Median);
    }

    [Fact]
    public void A_contact_lasts_until_a_gap_and_a_repeated_refusal_is_shown_for_a_while()
    {
        var contact = new PeerContact();
        TimeSpan gap = TimeSpan.FromSeconds(1);
        Assert.Null(contact.SilentFor(0));
        contact.Heard(1000, gap);
        contact.Heard(2000, gap);
        Assert.Equal(gap, contact.SilentFor(3000));
        Assert.Equal(2 * gap, contact.HeardFor(3000));
        contact.Heard(4000, gap);
        Assert.Equal(gap, contact.HeardFor(5000));
        contact.Refused(4800, "too old");
        Assert.Null(contact.RefusalAt(4900));
        contact.Refused(5000, "too old");
        Assert.Equal("too old", contact.RefusalAt(6000));
        Assert.Null(contact.RefusalAt(10_000));
    }

    [Fact]
    public void The_clock_rate_is_the_present_one_after_an_hour_without_a_reader()
    {
        (long Steered, long Raw) clocks = default;
        var rate = new ClockRate(() => clocks);
        MonotonicTime now = default;
        for (int second = 0; second < 3610; second++)
        {
            clocks = (clocks.Steered + (second < 3600 ? 1_000_000_000 : 1_080_000_000), clocks.Raw + 1_000_000_000);
            rate.Tick(now + TimeSpan.FromSeconds(second));
        }

        Assert.Equal(1.08, rate.Measure(), 3);
    }
}
