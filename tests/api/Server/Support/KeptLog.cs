using System.Collections.Concurrent;
using Cluster.Api.Server.Telemetry;
using Microsoft.Extensions.Logging;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>A log that is filtered as the daemon's is, and keeps its lines.</summary>
internal sealed class KeptLog : ILoggerProvider, ILogger
{
    private readonly ConcurrentQueue<(int Event, string Text)> _lines = [];

    public LogLevelSwitch Levels { get; } = new(LogLevel.Information, TimeProvider.System);

    public void AddTo(ILoggingBuilder logging) => logging.SetMinimumLevel(LogLevel.Trace).AddFilter(Levels.Allows).AddProvider(this);

    /// <summary>The lines of one event, oldest first.</summary>
    public string[] Of(int number) => [.. _lines.Where(line => line.Event == number).Select(line => line.Text)];

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Enqueue((eventId.Id, formatter(state, exception)));

    public void Dispose() => Levels.Dispose();
}
