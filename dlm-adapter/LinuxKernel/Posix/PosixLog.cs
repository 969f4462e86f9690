using System.Net;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Posix;

internal static partial class PosixLog
{
    [LoggerMessage(
        EventId = 4540,
        Level = LogLevel.Error,
        Message = "POSIX locks wait: can't write {Path} ({Error}). Free some space there")]
    public static partial void Stalled(ILogger logger, string path, string? error);

    [LoggerMessage(EventId = 4541, Level = LogLevel.Information, Message = "POSIX locks continue: {Path} has room again")]
    public static partial void Resumed(ILogger logger, string path);

    [LoggerMessage(
        EventId = 4542,
        Level = LogLevel.Warning,
        Message = "POSIX locks: dropped an unreadable message from node {Node}{Skipped}")]
    public static partial void BadMessage(ILogger logger, Exception exception, uint node, string skipped);

    [LoggerMessage(
        EventId = 4543,
        Level = LogLevel.Warning,
        Message = "POSIX locks can't listen on {Wanted} ({Error}) and use {Used}. Open that port if a firewall is in the way")]
    public static partial void OtherPort(ILogger logger, IPEndPoint wanted, string error, IPEndPoint used);

    [LoggerMessage(
        EventId = 4544,
        Level = LogLevel.Information,
        Message = "Lock space {Space}: adopted {Locks} POSIX locks and {Requests} unanswered requests")]
    public static partial void Adopted(ILogger logger, string space, int locks, int requests);
}
