using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Journal;

/// <summary>Gives each <see cref="JournalLine"/> its event id, level and sentence. docs/operating/logs.md lists them.</summary>
internal static partial class JournalLog
{
    /// <summary>Details quote fence agents, which may print anything.</summary>
    private const int MaxDetailLength = 1000;

    public static void Write(ILogger log, JournalLine line)
    {
        (string subject, string detail) = (line.Subject, Problems.Shown(line.Detail, MaxDetailLength));
        Action write = line.Kind switch
        {
            JournalKind.NodeSuspected => () => NodeSuspected(log, subject, detail),
            JournalKind.NodeReturned => () => NodeReturned(log, subject, detail),
            JournalKind.NodeDown => () => NodeDown(log, subject, detail),
            JournalKind.NodeFenced => () => NodeFenced(log, subject, detail),
            JournalKind.NodeRejoined => () => NodeRejoined(log, subject, detail),
            JournalKind.NodeJoined => () => NodeJoined(log, subject, detail),
            JournalKind.NodeLeft => () => NodeLeft(log, subject),
            JournalKind.FenceAttemptFailed => () => FenceAttemptFailed(log, subject, detail),
            JournalKind.FenceHeld => () => FenceHeld(log, subject, detail),
            JournalKind.QuorumLost => () => QuorumLost(log, detail),
            JournalKind.QuorumRegained => () => QuorumRegained(log, detail),
            JournalKind.QuorumReached => () => QuorumReached(log),
            JournalKind.SpaceBlocked => () => SpaceStopped(log, LogLevel.Warning, subject, detail),
            JournalKind.SpaceStopped => () => SpaceStopped(log, LogLevel.Information, subject, detail),
            JournalKind.SpaceRunning => () => SpaceRunning(log, subject, detail),
            JournalKind.EventsMissed => () => EventsMissed(log, detail),
            _ => throw new ArgumentOutOfRangeException(nameof(line), line.Kind, "no log line is defined for this kind"),
        };
        write();
    }

    [LoggerMessage(5751, LogLevel.Warning, "Node {Node} is down: {Reason}")]
    private static partial void NodeDown(ILogger log, string node, string reason);

    [LoggerMessage(5752, LogLevel.Warning, "Node {Node} is fenced: {Evidence}")]
    private static partial void NodeFenced(ILogger log, string node, string evidence);

    [LoggerMessage(5753, LogLevel.Information, "Node {Node} rejoined the cluster as incarnation {Incarnation}")]
    private static partial void NodeRejoined(ILogger log, string node, string incarnation);

    [LoggerMessage(5754, LogLevel.Information, "Node {Node} joined the cluster as incarnation {Incarnation}")]
    private static partial void NodeJoined(ILogger log, string node, string incarnation);

    [LoggerMessage(5755, LogLevel.Information, "Node {Node} left the cluster gracefully")]
    private static partial void NodeLeft(ILogger log, string node);

    [LoggerMessage(5756, LogLevel.Warning, "Fence attempt on node {Node} failed: {Detail}")]
    private static partial void FenceAttemptFailed(ILogger log, string node, string detail);

    [LoggerMessage(5757, LogLevel.Warning, "Fencing of node {Node} is on hold: {Reason}")]
    private static partial void FenceHeld(ILogger log, string node, string reason);

    [LoggerMessage(5758, LogLevel.Warning, "Node {Node} is suspect: silent for {Silence}; it keeps its locks if it returns")]
    private static partial void NodeSuspected(ILogger log, string node, string silence);

    // A warning, so that a log which shows the suspicion also shows its end.
    [LoggerMessage(5759, LogLevel.Warning, "Node {Node} is back: {Detail}")]
    private static partial void NodeReturned(ILogger log, string node, string detail);

    [LoggerMessage(5761, LogLevel.Warning, "Quorum lost: {Reason}; this node grants no locks")]
    private static partial void QuorumLost(ILogger log, string reason);

    [LoggerMessage(5762, LogLevel.Information, "Quorum regained after {Seconds} s")]
    private static partial void QuorumRegained(ILogger log, string seconds);

    [LoggerMessage(5763, LogLevel.Information, "Quorum reached")]
    private static partial void QuorumReached(ILogger log);

    [LoggerMessage(EventId = 5771, Message = "Lock space {Space} stopped: {Reason}")]
    private static partial void SpaceStopped(ILogger log, LogLevel level, string space, string reason);

    [LoggerMessage(5772, LogLevel.Information, "Lock space {Space} is running: {Detail}")]
    private static partial void SpaceRunning(ILogger log, string space, string detail);

    [LoggerMessage(5781, LogLevel.Warning, "Events up to {Position} are missing from this log: this node was too far behind")]
    private static partial void EventsMissed(ILogger log, string position);
}
