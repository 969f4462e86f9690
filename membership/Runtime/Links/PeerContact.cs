namespace Cluster.Runtime.Links;

/// <summary>
/// When a peer was heard, and why it was last turned away. Written by the links' threads for each message, so it takes no
/// lock: a lost race moves a time by a moment. Times are those of <see cref="Environment.TickCount64"/>.
/// </summary>
internal sealed class PeerContact
{
    private const long Never = long.MinValue;

    // A peer that is refused tries again several times a second.
    private const long RefusalLastsMs = 5000;

    // The connections of a process that has ended are refused once, as its successor joins. That is no fault.
    private const long RefusalRepeatsMs = 100;

    private long _lastMs = Never;
    private long _sinceMs = Never;
    private volatile Refusal? _refusal;

    /// <summary>A message has arrived.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="gap">A longer silence is a break in the contact.</param>
    public void Heard(long nowMs, TimeSpan gap)
    {
        long last = Volatile.Read(ref _lastMs);
        if (last == Never || nowMs - last > gap.TotalMilliseconds)
        {
            Volatile.Write(ref _sinceMs, nowMs);
        }

        Volatile.Write(ref _lastMs, nowMs);
    }

    public void Refused(long nowMs, string reason) =>
        _refusal = new Refusal(_refusal is { } last && nowMs - last.AtMs < RefusalLastsMs ? last.SinceMs : nowMs, nowMs, reason);

    /// <summary>The time since the last message; null if none came.</summary>
    public TimeSpan? SilentFor(long nowMs) => Age(Volatile.Read(ref _lastMs), nowMs);

    /// <summary>The time since the first message after the last break; null if none came.</summary>
    public TimeSpan? HeardFor(long nowMs) => Age(Volatile.Read(ref _sinceMs), nowMs);

    /// <summary>Why its connections are being refused; null if they are not.</summary>
    public string? RefusalAt(long nowMs) =>
        _refusal is { } last && nowMs - last.AtMs < RefusalLastsMs && last.AtMs - last.SinceMs >= RefusalRepeatsMs
            ? last.Reason
            : null;

    private static TimeSpan? Age(long atMs, long nowMs) =>
        atMs == Never ? null : TimeSpan.FromMilliseconds(Math.Max(0, nowMs - atMs));

    private sealed record Refusal(long SinceMs, long AtMs, string Reason);
}
