using Cluster.Api.Server.Journal;
using Microsoft.Extensions.Logging;

namespace Cluster.Api.Server.Tests.Journal;

/// <summary>Shows journal lines as the daemon logs them: event id, level and text.</summary>
internal sealed class LineRecorder : ILogger
{
    private readonly List<string> _lines = [];

    public static List<string> Write(IEnumerable<JournalLine?> lines)
    {
        var recorder = new LineRecorder();
        foreach (JournalLine line in lines.OfType<JournalLine>())
        {
            JournalLog.Write(recorder, line);
        }

        return recorder._lines;
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Add($"{eventId.Id} {logLevel} {formatter(state, exception)}");
}
