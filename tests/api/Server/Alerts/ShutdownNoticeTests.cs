using Cluster.Api.Server.Metrics;

namespace Cluster.Api.Server.Tests.Alerts;

public sealed class ShutdownNoticeTests
{
    private const long OrderMs = 100_000;

    private readonly ShutdownNotice _notice = new();

    public ShutdownNoticeTests() => _notice.Begin(DateTimeOffset.UnixEpoch.AddSeconds(7), OrderMs);

    [Fact]
    public void Without_a_recent_scraper_a_shutdown_does_not_wait()
    {
        Assert.False(_notice.AwaitsScrape(OrderMs));
        _notice.Scraped("gone", 0);
        Assert.False(_notice.AwaitsScrape(OrderMs));
    }

    [Fact]
    public void It_waits_until_each_scraper_has_seen_the_order()
    {
        _notice.Scraped("a", OrderMs + 1);
        _notice.Scraped("b", OrderMs - 1);
        Assert.True(_notice.AwaitsScrape(OrderMs + 2));
        _notice.Scraped("b", OrderMs + 3);
        Assert.False(_notice.AwaitsScrape(OrderMs + 4));
        Assert.Equal(7.0, _notice.Timestamp);
    }

    [Fact]
    public void The_wait_is_short_unless_this_shutdown_has_asked_for_more()
    {
        _notice.Scraped("a", OrderMs - 1);
        Assert.False(_notice.AwaitsScrape(OrderMs + 2_000));
        _notice.Extend();
        Assert.True(_notice.AwaitsScrape(OrderMs + 29_999));
        _notice.Cancel();
        _notice.Begin(DateTimeOffset.UnixEpoch.AddSeconds(8), OrderMs);
        Assert.False(_notice.AwaitsScrape(OrderMs + 2_000));
    }

    [Fact]
    public void The_wait_ends_after_half_a_minute_or_with_the_order()
    {
        _notice.Extend();
        _notice.Scraped("a", OrderMs - 1);
        Assert.False(_notice.AwaitsScrape(OrderMs + 30_000));
        _notice.Cancel();
        Assert.False(_notice.AwaitsScrape(OrderMs));
        Assert.Equal(0.0, _notice.Timestamp);
    }
}
