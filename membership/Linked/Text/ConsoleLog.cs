using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Cluster;

/// <summary>The log of a lock daemon: one line for each event, in UTC, on standard error.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class ConsoleLog
{
    public static ILoggerFactory Create(LogLevel logLevel) => LoggerFactory.Create(builder => builder
        .SetMinimumLevel(logLevel)
        .AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
            console.UseUtcTimestamp = true;
            console.ColorBehavior = LoggerColorBehavior.Disabled;
        })
        .AddConsole(console =>
        {
            console.LogToStandardErrorThreshold = LogLevel.Trace;

            // No lock waits for the log, which may be on the file system that waits for this program.
            console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
        }));
}
