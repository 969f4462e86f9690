using Microsoft.Extensions.Logging.Console;

namespace Cluster.Api.Server.Telemetry;

/// <summary>Sets up the daemon's log.</summary>
internal static class DaemonLog
{
    private const string TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";

    /// <summary>One line an event, UTC, on standard error: standard output is for what programs wait for.</summary>
    /// <param name="logging">What is set up.</param>
    /// <param name="levels">What is logged at least.</param>
    /// <param name="format">How lines are written.</param>
    public static void Configure(ILoggingBuilder logging, LogLevelSwitch levels, LogFormat format)
    {
        logging.SetMinimumLevel(LogLevel.Trace);
        logging.AddFilter(levels.Allows);
        logging.AddProvider(Reports.RecentLog.Shared);
        // It logs a failed start with a stack trace; the daemon says the same in one sentence.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        if (format == LogFormat.Json)
        {
            logging.AddJsonConsole(options =>
            {
                options.TimestampFormat = TimestampFormat;
                options.UseUtcTimestamp = true;
            });
        }
        else
        {
            logging.AddSimpleConsole(options =>
            {
                options.SingleLine = true;
                options.TimestampFormat = TimestampFormat + " ";
                options.UseUtcTimestamp = true;
                options.ColorBehavior = Console.IsErrorRedirected ? LoggerColorBehavior.Disabled : LoggerColorBehavior.Default;
            });
        }

        logging.Services.Configure<ConsoleLoggerOptions>(options =>
        {
            options.LogToStandardErrorThreshold = LogLevel.Trace;

            // The core's thread logs too. If it waited for a journal that hangs, a sound node would be fenced.
            options.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
        });
    }
}
