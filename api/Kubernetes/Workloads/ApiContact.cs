namespace Cluster.Api.Server.Kubernetes;

/// <summary>For how long the API server has answered this daemon without a break. It is thread-safe.</summary>
internal sealed class ApiContact(TimeProvider time)
{
    // A longer gap means that this daemon was paused, or did not ask.
    private static readonly TimeSpan s_maxGap = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private long? _since;
    private long _last;

    /// <summary>Notes an answer, and returns how long they have been coming.</summary>
    public TimeSpan Answered()
    {
        lock (_lock)
        {
            long now = time.GetTimestamp();
            _since = _since is { } since && time.GetElapsedTime(_last, now) <= s_maxGap ? since : now;
            _last = now;
            return time.GetElapsedTime(_since.Value, now);
        }
    }

    public void Failed()
    {
        lock (_lock)
        {
            _since = null;
        }
    }
}
