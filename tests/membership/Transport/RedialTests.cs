using System.Net;

namespace Cluster.Transport.Tests;

public sealed class RedialTests
{
    // No timeout helps within a test.
    private static readonly LinkOptions s_dialer = Ends.Dialer with
    {
        WriteTimeout = TimeSpan.FromMinutes(10),
        ConnectTimeout = TimeSpan.FromMinutes(10),
    };

    [Tier(Tier.Default)]
    [Fact]
    public async Task A_connection_in_back_off_is_kept_until_a_new_one_gets_through()
    {
        var receiver = new Receiver();
        await using var listener = LinkListener.Start(Ends.Listener, Ends.AnyPort, receiver);
        await using var relay = new Relay(listener.EndPoint);
        await using var link = new OutboundLink(s_dialer, 2, relay.EndPoint);
        await ArrivesAsync(link, receiver, "before");

        relay.DropPackets();
        link.TrySend(Ends.Frame("lost"));
        await Eventually.Holds(() => link.Unacknowledged(LinkPriority.Bulk) > TimeSpan.FromSeconds(1.5), "TCP to back off");
        Assert.Null(link.StatusOf(LinkPriority.Bulk).LastError);

        relay.AcceptAgain();
        await Eventually.Holds(() => link.StatusOf(LinkPriority.Bulk).Connects == 2, "a new connection");
        await ArrivesAsync(link, receiver, "after");
        Assert.Equal(["before", "after"], receiver.Texts);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task An_idle_connection_outlasts_lost_keepalive_probes()
    {
        var receiver = new Receiver();
        await using var listener = LinkListener.Start(Ends.Listener, Ends.AnyPort, receiver);
        await using var relay = new Relay(listener.EndPoint);
        await using var link = new OutboundLink(Ends.Dialer, 2, relay.EndPoint);
        await ArrivesAsync(link, receiver, "before");
        await Eventually.Holds(() => link.Unacknowledged(LinkPriority.Bulk) is null, "the connection to be idle");

        relay.DropPackets();
        Thread.Sleep(TimeSpan.FromSeconds(7)); // A busy thread pool could end a delay after the kernel's limit of 10 s.
        relay.CarryAgain();

        Assert.Null(link.StatusOf(LinkPriority.Bulk).LastError);
        await ArrivesAsync(link, receiver, "after");
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task Addresses_that_are_silent_or_refuse_do_not_hide_the_next_one()
    {
        await using var silent = new Relay(Ends.OwnPort());
        silent.DropPackets();
        var place = new IPEndPoint(IPAddress.Parse("127.0.0.3"), ((IPEndPoint)silent.EndPoint).Port);
        var receiver = new Receiver();
        await using var listener = LinkListener.Start(Ends.Listener, place, receiver);
        using var server = new FakeNameServer { Addresses = ["127.0.0.1", "127.0.0.2", "127.0.0.3"] };
        await using OutboundLink link = ByName(server, place);

        await ArrivesAsync(link, receiver, "hello");
    }

    [Fact]
    public async Task A_peer_that_has_moved_is_found_by_its_name()
    {
        var place = new IPEndPoint(IPAddress.Parse("127.0.0.2"), FreePorts.Take());
        var receiver = new Receiver();
        await using var listener = LinkListener.Start(Ends.Listener, place, receiver);
        using var server = new FakeNameServer();
        await using OutboundLink link = ByName(server, place);
        link.TrySend(Ends.Frame("first"));
        await Eventually.Holds(
            () => link.StatusOf(LinkPriority.Bulk).Failure?.Kind == LinkFailureKind.ConnectionRefused, "the old address to fail");

        server.Addresses = ["127.0.0.2"];
        await ArrivesAsync(link, receiver, "second");
    }

    private static OutboundLink ByName(FakeNameServer server, IPEndPoint place) =>
        new(s_dialer with { Names = server.NewCache() }, 2, new DnsEndPoint("n2.test", place.Port));

    private static Task ArrivesAsync(OutboundLink link, Receiver receiver, string text)
    {
        link.TrySend(Ends.Frame(text));
        return Eventually.Holds(() => receiver.Texts.Contains(text), $"the frame '{text}'");
    }
}
