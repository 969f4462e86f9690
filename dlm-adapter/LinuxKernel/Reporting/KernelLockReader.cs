namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>
/// Bounds what operators and scrapes cost the kernel. A file system may cache millions of locks, and for each page of their
/// list the kernel walks it from the start, with its table locked.
/// </summary>
internal sealed class KernelLockReader(string path, TimeProvider time)
{
    /// <summary>A table of up to this size is read whole, and for each question.</summary>
    public const int SmallTable = 2_000;

    public const int MaxResources = 50_000;

    /// <summary>A large table is read for at most one part in this many of the time.</summary>
    private const int RestFactor = 20;

    /// <summary>A scrape waits for one second.</summary>
    private static readonly TimeSpan s_maxDuration = TimeSpan.FromMilliseconds(400);

    private readonly Lock _gate = new();
    private KernelLockTable? _kept;
    private long _readAt;
    private TimeSpan _keepFor;

    public KernelLockTable Read()
    {
        lock (_gate)
        {
            if (_kept is not null && time.GetElapsedTime(_readAt) < _keepFor)
            {
                return _kept;
            }

            _kept = null;
            _readAt = time.GetTimestamp();
            bool isLarge = false;
            KernelLockTable table = KernelLockTable.Read(path, count =>
            {
                isLarge = count >= SmallTable;
                return isLarge && (count >= MaxResources || time.GetElapsedTime(_readAt) >= s_maxDuration);
            });
            _keepFor = time.GetElapsedTime(_readAt) * RestFactor;
            _kept = isLarge ? table : null;
            return table;
        }
    }
}
