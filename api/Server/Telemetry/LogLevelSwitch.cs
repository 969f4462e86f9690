using Cluster.Api.Server.Access;

namespace Cluster.Api.Server.Telemetry;

/// <summary>What this daemon logs at least, which can be changed while it runs, for good or for a while. Safe for concurrent use.</summary>
/// <param name="configured">The configured level: it holds at the start, and again when a change for a while is over.</param>
/// <param name="time">The clock.</param>
internal sealed class LogLevelSwitch(LogLevel configured, TimeProvider time) : IDisposable
{
    private readonly Lock _gate = new();
    private volatile LogLevelChoice _present = new(configured, Until: null);
    private ITimer? _end;

    public LogLevel Configured => configured;

    /// <summary>What holds now.</summary>
    public LogLevelChoice Present => _present;

    /// <summary>Changes the level.</summary>
    /// <param name="level">What is logged at least from now on.</param>
    /// <param name="period">After this long the configured level holds again; null: never.</param>
    public LogLevelChoice Change(LogLevel level, TimeSpan? period)
    {
        lock (_gate)
        {
            _end?.Dispose();
            _end = null;
            LogLevelChoice choice = new(level, period is { } length ? time.GetUtcNow() + length : null);
            _present = choice;
            if (period is { } due)
            {
                _end = time.CreateTimer(_ => EndOf(choice), null, due, Timeout.InfiniteTimeSpan);
            }

            return choice;
        }
    }

    /// <summary>Whether a line is written. The audit always is; each request's own line of the web server only when somebody looks for trouble.</summary>
    /// <param name="category">Who writes it.</param>
    /// <param name="level">How grave it is.</param>
    public bool Allows(string? category, LogLevel level)
    {
        LogLevel least = _present.Level;
        return category == AuditLog.Category
            || (level >= least && (least <= LogLevel.Debug || level >= LogLevel.Warning || category?.StartsWith("Microsoft", StringComparison.Ordinal) != true));
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _end?.Dispose();
        }
    }

    /// <summary>The timer of a choice that was replaced meanwhile changes nothing.</summary>
    private void EndOf(LogLevelChoice choice)
    {
        lock (_gate)
        {
            if (ReferenceEquals(_present, choice))
            {
                _present = new LogLevelChoice(configured, Until: null);
            }
        }
    }
}
