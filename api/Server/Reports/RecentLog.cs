using System.Collections.Concurrent;
using Cluster.Api.Contract;

namespace Cluster.Api.Server.Reports;

/// <summary>The daemon's latest lines, for where there is no journal or it hangs. The core's thread logs too.</summary>
internal sealed class RecentLog : ILoggerProvider
{
    public const string Source = "clusterd";

    private const int MaxLines = 1000;
    private const int MaxLength = 2000;

    private static readonly string[] s_levels = ["trce", "dbug", "info", "warn", "fail", "crit"];

    private readonly ConcurrentQueue<LogLineDocument> _lines = new();

    /// <summary>One for the process, like standard error.</summary>
    public static RecentLog Shared { get; } = new();

    public IEnumerable<LogLineDocument> Lines => _lines;

    public ILogger CreateLogger(string categoryName) => new Writer(_lines, categoryName);

    public void Dispose()
    {
    }

    private sealed class Writer(ConcurrentQueue<LogLineDocument> lines, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Information and < LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
            {
                return;
            }

            string text = $"{s_levels[(int)logLevel]}: {category}[{eventId.Id}] {formatter(state, exception)} {exception}";

            // Cut between words: a part of a secret would not be recognized.
            text = text.Length > MaxLength ? $"{text[..text.LastIndexOf(' ', MaxLength)]} [...]" : text.TrimEnd();
            lines.Enqueue(new LogLineDocument(DateTime.UtcNow, "", Source, text));
            if (lines.Count > MaxLines)
            {
                lines.TryDequeue(out _);
            }
        }
    }
}
