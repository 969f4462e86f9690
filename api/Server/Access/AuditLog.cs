using Cluster.Api.Contract;
using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Access;

/// <summary>
/// Writes down who did what, and who was not let. No log level hides these lines. Refusals, which any stranger can cause, are bounded: the journal drops lines when they come
/// too fast, and would drop those of deeds with them. Safe for concurrent use.
/// </summary>
internal sealed partial class AuditLog(ILogger<AuditLog> log, ApiLimits limits, TimeProvider time)
{
    /// <summary>Whose lines these are in the log.</summary>
    public static readonly string Category = typeof(AuditLog).FullName!;

    private const int LongestTarget = 400;

    private static readonly TimeSpan s_window = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private long _windowBegan = time.GetTimestamp();
    private long _refusals;

    /// <summary>A request that was let through has ended.</summary>
    /// <param name="request">The request.</param>
    /// <param name="caller">Who sent it.</param>
    /// <param name="outcome">What it was about, and what came of it.</param>
    public void Done(HttpRequest request, Caller caller, string outcome) => LogDone(log, request.Method, Target(request), caller, outcome);

    /// <summary>The sender has not got the role.</summary>
    public void Denied(HttpRequest request, Caller caller, ApiRole needed)
    {
        if (MayTellRefusal())
        {
            LogDenied(log, request.Method, Target(request), caller, needed);
        }
    }

    /// <summary>What the sender has shown proves nothing, or what is open to everybody was refused.</summary>
    public void Refused(HttpRequest request, Caller caller, string why)
    {
        if (MayTellRefusal())
        {
            LogRefused(log, request.Method, Target(request), caller.Origin, why);
        }
    }

    /// <summary>Never the body, which may hold a secret.</summary>
    private static string Target(HttpRequest request) => Problems.Shown($"{request.Path}{request.QueryString}", LongestTarget);

    private bool MayTellRefusal()
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_windowBegan) >= s_window)
            {
                if (_refusals > limits.RefusalsLoggedPerMinute)
                {
                    LogLeftOut(log, _refusals - limits.RefusalsLoggedPerMinute);
                }

                (_windowBegan, _refusals) = (time.GetTimestamp(), 0);
            }

            if (++_refusals == limits.RefusalsLoggedPerMinute + 1)
            {
                LogFlood(log, limits.RefusalsLoggedPerMinute);
            }

            return _refusals <= limits.RefusalsLoggedPerMinute;
        }
    }

    [LoggerMessage(5801, LogLevel.Information, "{Method} {Path} by {Caller}: {Outcome}")]
    private static partial void LogDone(ILogger log, string method, string path, Caller caller, string outcome);

    [LoggerMessage(5802, LogLevel.Warning, "Denied: {Method} {Path} by {Caller}: requires the role {Needed}")]
    private static partial void LogDenied(ILogger log, string method, string path, Caller caller, ApiRole needed);

    [LoggerMessage(5803, LogLevel.Warning, "Denied: {Method} {Path} from {Address}: {Why}")]
    private static partial void LogRefused(ILogger log, string method, string path, string address, string why);

    [LoggerMessage(5804, LogLevel.Warning, "More than {Limit} requests were denied within a minute; further denials in this minute are only counted")]
    private static partial void LogFlood(ILogger log, int limit);

    [LoggerMessage(5805, LogLevel.Warning, "{Count} denied requests were not logged individually")]
    private static partial void LogLeftOut(ILogger log, long count);
}
