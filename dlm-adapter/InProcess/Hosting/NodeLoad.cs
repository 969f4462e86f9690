using System.Globalization;
using Cluster.Linux;

namespace Cluster.Locks.Hosting;

/// <summary>Measures which part of this machine's CPU time is not available to a lock manager, from /proc/stat.</summary>
/// <param name="readTotals">Returns the file's first line; null if it can't be read.</param>
/// <param name="time">The clock.</param>
internal sealed class NodeLoad(Func<string?> readTotals, TimeProvider time)
{
    // A process has many members, and each asks once a second.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(900);

    private readonly Lock _gate = new();
    private long? _readAt;
    private (ulong Used, ulong All)? _before;
    private int _percent;

    public static NodeLoad OfThisMachine { get; } = new(ReadProc, TimeProvider.System);

    /// <summary>The load between the last two readings, 0 to 100; 0 while it is not known.</summary>
    public int Measure()
    {
        lock (_gate)
        {
            if (_readAt is { } at && time.GetElapsedTime(at) < MinInterval)
            {
                return _percent;
            }

            _readAt = time.GetTimestamp();
            (ulong Used, ulong All)? totals = Parse(readTotals());
            _percent = totals is { } now && _before is { } then && now.All > then.All && now.Used >= then.Used
                ? (int)Math.Min(100, 100 * (now.Used - then.Used) / (now.All - then.All))
                : 0;
            _before = totals;
            return _percent;
        }
    }

    // cpu user nice system idle iowait irq softirq steal. Work at low priority gives way, so it is no load; stolen time is.
    private static (ulong Used, ulong All)? Parse(string? line)
    {
        string[] fields = line?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (fields is not ["cpu", ..] || fields.Length < 9)
        {
            return null;
        }

        (ulong used, ulong all) = (0, 0);
        for (int field = 1; field <= 8; field++)
        {
            if (!ulong.TryParse(fields[field], NumberStyles.None, CultureInfo.InvariantCulture, out ulong ticks))
            {
                return null;
            }

            all += ticks;
            used += field is 2 or 4 or 5 ? 0 : ticks;
        }

        return (used, all);
    }

    private static string? ReadProc() => BestEffort.Read(() => File.ReadLines("/proc/stat").FirstOrDefault());
}
