namespace Cluster.Api.Server.Metrics;

/// <summary>Tells Prometheus of a shutdown. A daemon that stopped between two scrapes would look as if it had failed.</summary>
internal sealed class ShutdownNotice
{
    /// <summary>Prometheus and its kin send this header. A person who reads the metrics once is not waited for.</summary>
    public const string ScraperHeader = "X-Prometheus-Scrape-Timeout-Seconds";

    // A script may have little time, as on a UPS, so the long wait must be asked for.
    private const long DefaultWaitMs = 2_000;
    private const long MaxWaitMs = 30_000;
    private const long MaxIntervalMs = 65_000;
    private const int MaxScrapers = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _scrapedAtMs = [];
    private long _orderedAtMs;
    private long _timestampMs;
    private long _waitMs = DefaultWaitMs;

    /// <summary>When this daemon received the order, in seconds since 1970; 0 without one.</summary>
    public double Timestamp => Volatile.Read(ref _timestampMs) / 1000.0;

    public void Begin(DateTimeOffset now, long nowMs)
    {
        lock (_gate)
        {
            _orderedAtMs = nowMs;
            Volatile.Write(ref _timestampMs, now.ToUnixTimeMilliseconds());
        }
    }

    /// <summary>Allows the long wait for this shutdown. One daemon is enough: the rules take any daemon's timestamp.</summary>
    public void Extend() => Volatile.Write(ref _waitMs, MaxWaitMs);

    public void Cancel()
    {
        if (Interlocked.Exchange(ref _timestampMs, 0) != 0)
        {
            Volatile.Write(ref _waitMs, DefaultWaitMs);
        }
    }

    /// <summary>Notes a finished scrape by the time at which it began.</summary>
    public void Scraped(string scraper, long beganMs)
    {
        lock (_gate)
        {
            _scrapedAtMs[scraper] = beganMs;
            if (_scrapedAtMs.Count > MaxScrapers)
            {
                _scrapedAtMs.Remove(_scrapedAtMs.MinBy(each => each.Value).Key);
            }
        }
    }

    /// <summary>Whether a recent scraper has yet to see the order, and is still worth the wait.</summary>
    public bool AwaitsScrape(long nowMs)
    {
        lock (_gate)
        {
            return Timestamp > 0 && nowMs - _orderedAtMs < Volatile.Read(ref _waitMs)
                && _scrapedAtMs.Values.Any(at => at <= _orderedAtMs && nowMs - at < MaxIntervalMs);
        }
    }
}
