namespace Cluster.Api.Server.Reports;

/// <summary>The period of a report (UTC), by the clock of the node that is asked. Without an end it lasts until now.</summary>
internal sealed record ReportQuestion(DateTime From, DateTime? To)
{
    public bool Covers(DateTime time) => time >= From && !(time > To);

    /// <summary>The same period on a clock that is ahead by <paramref name="offset"/>.</summary>
    public ReportQuestion Shifted(TimeSpan offset) => new(Shift(From, offset), To is { } to ? Shift(to, offset) : null);

    private static DateTime Shift(DateTime time, TimeSpan offset) =>
        new(Math.Clamp(time.Ticks + offset.Ticks, 0, DateTime.MaxValue.Ticks), DateTimeKind.Utc);
}
