namespace Cluster.Locks.Hosting;

/// <summary>Limits log lines that other processes can cause at will. Thread-safe.</summary>
internal sealed class LogBudget(TimeProvider time)
{
    /// <summary>The most lines in one <see cref="Window"/>.</summary>
    public const int MaxLines = 5;

    /// <summary>How long a budget lasts.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private long _began;
    private int _lines;
    private long _skipped;

    /// <summary>Takes one line from the budget; false when none is left.</summary>
    /// <param name="skipped">For the end of the line: how many were skipped since the last one; empty when none was.</param>
    public bool TryTake(out string skipped)
    {
        lock (_gate)
        {
            skipped = "";
            if (_lines == 0 || time.GetElapsedTime(_began) >= Window)
            {
                (_began, _lines) = (time.GetTimestamp(), 0);
            }

            if (_lines == MaxLines)
            {
                _skipped++;
                return false;
            }

            _lines++;
            skipped = _skipped > 0 ? $" ({_skipped} more before this one were not logged)" : "";
            _skipped = 0;
            return true;
        }
    }
}
