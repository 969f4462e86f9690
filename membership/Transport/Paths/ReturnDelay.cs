namespace Cluster.Transport;

/// <summary>How long a link stays off its preferred path. It doubles while that path fails soon after each return.</summary>
internal sealed class ReturnDelay
{
    private const long MinMs = 1000;
    private const long MaxMs = 60_000;

    private long _delayMs = MinMs;
    private long? _returnedAtMs;

    public void Returned(long nowMs) => _returnedAtMs = nowMs;

    /// <summary>The link has connected over a path that is not the preferred one.</summary>
    public TimeSpan Left(long nowMs)
    {
        if (_returnedAtMs is { } returned)
        {
            _delayMs = nowMs - returned < MaxMs ? Math.Min(2 * _delayMs, MaxMs) : MinMs;
            _returnedAtMs = null;
        }

        return TimeSpan.FromMilliseconds(_delayMs);
    }
}
