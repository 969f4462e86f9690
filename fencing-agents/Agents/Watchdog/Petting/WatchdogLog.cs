using Microsoft.Extensions.Logging;

namespace Cluster.Fencing.Watchdog;

/// <summary>The log lines of <see cref="WatchdogKeeper"/>.</summary>
internal static partial class WatchdogLog
{
    public static string Words(PetVerdict verdict) => verdict switch
    {
        PetVerdict.NoLease => "this node has no lease",
        PetVerdict.LostLife => "this node was declared down, and the other nodes rely on its reset",
        PetVerdict.CoreStuck => "the main loop is stalled",
        PetVerdict.Poisoned => "a poison pill for this node was read",
        _ => verdict.ToString(),
    };

    [LoggerMessage(5601, LogLevel.Information,
        "the watchdog {Identity} is armed: without being petted it resets this machine after {Seconds} s")]
    public static partial void LogArmed(ILogger logger, string identity, double seconds);

    [LoggerMessage(5602, LogLevel.Critical,
        "the watchdog {Identity} is no longer petted: {Why}; this machine is reset within {Seconds} s unless that changes")]
    public static partial void LogWithheld(ILogger logger, string identity, string why, double seconds);

    [LoggerMessage(5603, LogLevel.Warning, "the watchdog {Identity} is petted again")]
    public static partial void LogResumed(ILogger logger, string identity);

    [LoggerMessage(5604, LogLevel.Error, "the watchdog {Identity} could not be petted: {Error}")]
    public static partial void LogNotPetted(ILogger logger, string identity, string error);

    [LoggerMessage(5605, LogLevel.Information, "the watchdog {Identity} is disarmed")]
    public static partial void LogDisarmed(ILogger logger, string identity);

    [LoggerMessage(5606, LogLevel.Error,
        "the watchdog {Identity} could not be disarmed: {Error}; this machine is about to be reset")]
    public static partial void LogNotDisarmed(ILogger logger, string identity, string error);

    [LoggerMessage(5607, LogLevel.Critical,
        "the watchdog {Identity} stays armed, because this node did not leave gracefully: "
        + "this machine is reset within {Seconds} s")]
    public static partial void LogLeftArmed(ILogger logger, string identity, double seconds);

    [LoggerMessage(5608, LogLevel.Warning, "the watchdog {Identity} caused this machine's last reset")]
    public static partial void LogResetLast(ILogger logger, string identity);

    [LoggerMessage(5609, LogLevel.Warning,
        "the watchdog {Identity} can't be disarmed (nowayout): this machine is reset after clusterd exits, even gracefully")]
    public static partial void LogNoWayOut(ILogger logger, string identity);

    [LoggerMessage(5612, LogLevel.Critical, "the watchdog {Identity} is overdue: resetting this machine")]
    public static partial void LogOverdue(ILogger logger, string identity);

    [LoggerMessage(5613, LogLevel.Warning, "the watchdog {Identity} refused a timeout of {Seconds} s: {Error}")]
    public static partial void LogTimeoutRefused(ILogger logger, string identity, double seconds, string error);
}
