using System.Net;
using Cluster.Transport.Security;

namespace Cluster.Transport.Tests;

public sealed class OtherPathTests : IAsyncDisposable
{
    private readonly LinkKey _key = new();
    private readonly Receiver _receiver = new();
    private readonly LinkListener _listener;

    public OtherPathTests() => _listener = LinkListener.Start(Ends.Listener with { Key = _key }, Ends.AnyPort, _receiver);

    [Fact]
    public async Task Another_process_on_a_path_gets_no_frame_and_hides_no_other_path()
    {
        Receiver misled = new();
        await using var stranger = LinkListener.Start(Ends.Listener with { Key = new LinkKey() }, Ends.AnyPort, misled);
        await using OutboundLink link = Over(Ends.OwnPort(), stranger.EndPoint, _listener.EndPoint);

        await ArrivesAsync(link, "hello");

        Assert.Empty(misled.Connects);
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task An_idle_link_leaves_a_silent_path_and_returns()
    {
        IPEndPoint second = Ends.OwnPort();
        await using var relay = new Relay(_listener.EndPoint);
        await using OutboundLink link = Over(relay.EndPoint, second);
        await ArrivesAsync(link, "first");
        await using IAsyncDisposable also = _listener.ListenAlsoAt(second);

        relay.DropPackets();
        await UsesAsync(link, second);
        await ArrivesAsync(link, "second");
        Assert.Contains("replaced by a newer connection", Assert.Single(_receiver.Disconnects), StringComparison.Ordinal);

        relay.AcceptAgain();
        await UsesAsync(link, relay.EndPoint);
        await ArrivesAsync(link, "third");
        Assert.Equal(["first", "second", "third"], _receiver.Texts);
    }

    [Fact]
    public async Task A_link_without_a_working_path_reports_the_preferred_one()
    {
        await using var stranger = LinkListener.Start(Ends.Listener with { Key = new LinkKey() }, Ends.AnyPort, new Receiver());
        await using OutboundLink link = Over(Ends.OwnPort(), stranger.EndPoint);

        link.TrySend(Ends.Frame("hello"));

        await Eventually.Holds(
            () => link.StatusOf(LinkPriority.Bulk).Failure?.Kind == LinkFailureKind.ConnectionRefused, "the failure");
    }

    [Fact]
    public void A_path_that_keeps_failing_is_avoided_for_longer()
    {
        ReturnDelay delay = new();
        List<double> seconds = [];
        for (long nowMs = 0; nowMs < 8; nowMs++)
        {
            seconds.Add(delay.Left(nowMs).TotalSeconds);
            delay.Returned(nowMs);
        }

        Assert.Equal([1, 2, 4, 8, 16, 32, 60, 60], seconds);
        Assert.Equal(TimeSpan.FromSeconds(1), delay.Left(70_000));
    }

    public ValueTask DisposeAsync() => _listener.DisposeAsync();

    private static Task UsesAsync(OutboundLink link, EndPoint path) =>
        Eventually.Holds(() => path.Equals(link.StatusOf(LinkPriority.Bulk).RemoteEndPoint), $"a connection to {path}");

    private OutboundLink Over(EndPoint preferred, params EndPoint[] others) => new(
        Ends.Dialer with { Upgrade = new LinkKey().PinnedTo(Ends.Dialer.Identity, _key.Fingerprint), OtherPaths = () => others },
        2,
        preferred);

    private Task ArrivesAsync(OutboundLink link, string text)
    {
        link.TrySend(Ends.Frame(text));
        return Eventually.Holds(() => _receiver.Texts.Contains(text), $"the frame '{text}'");
    }
}
