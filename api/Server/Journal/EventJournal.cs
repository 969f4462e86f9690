using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Kind = Cluster.Membership.Protocol.ClusterEvent.KindOneofCase;

namespace Cluster.Api.Server.Journal;

/// <summary>Turns committed events into log lines, each event at most once. Pure.</summary>
/// <param name="historyThrough">
/// Events up to here happened before this daemon was part of the cluster. They get no line, but later lines draw on them.
/// </param>
internal sealed class EventJournal(EventPosition historyThrough)
{
    private const int MaxNodesNamed = 16;

    private readonly HashSet<uint> _formerMembers = [];
    private readonly Dictionary<string, string> _startingMembers = [];
    private ClusterEvent? _lastDown;
    private ClusterEvent? _lastAttempt;

    /// <summary>The position of the newest event that was taken or missed.</summary>
    public EventPosition Position { get; private set; }

    /// <summary>Takes the next event.</summary>
    /// <returns>Null if it gets no line.</returns>
    public JournalLine? Take(ClusterEvent next)
    {
        EventPosition position = EventLog.PositionOf(next);
        if (position <= Position)
        {
            return null;
        }

        Position = position;
        JournalLine? line = LineOf(next);
        Remember(next);
        return position > historyThrough ? line : null;
    }

    /// <summary>Skips events that are not retained.</summary>
    /// <returns>Null if all of them were history.</returns>
    public JournalLine? Miss(EventPosition through)
    {
        if (through <= Position)
        {
            return null;
        }

        Position = through;
        _startingMembers.Clear();
        return through > historyThrough ? new JournalLine(JournalKind.EventsMissed, "", through.ToString()) : null;
    }

    private JournalLine? LineOf(ClusterEvent e) => e.KindCase switch
    {
        Kind.NodeSuspected => new JournalLine(
            JournalKind.NodeSuspected, e.NodeSuspected.Name, SilenceText.Seconds(e.NodeSuspected.SilentMs)),
        Kind.NodeReturned => new JournalLine(
            JournalKind.NodeReturned,
            e.NodeReturned.Name,
            e.NodeReturned.NearMiss is { } miss ? SilenceText.Of(DocumentMap.Of(miss)) : "it is no longer suspect"),
        Kind.NodeDown => new JournalLine(JournalKind.NodeDown, e.NodeDown.Name, e.NodeDown.Reason),
        Kind.NodeFenced => new JournalLine(JournalKind.NodeFenced, e.NodeFenced.Name, EvidenceOf(e)),
        Kind.NodeUp => new JournalLine(
            _formerMembers.Contains(e.NodeUp.Node) ? JournalKind.NodeRejoined : JournalKind.NodeJoined,
            e.NodeUp.Name,
            $"{e.NodeUp.Incarnation}"),
        Kind.NodeLeft => new JournalLine(JournalKind.NodeLeft, e.NodeLeft.Name, ""),

        // An attempt that was cut short without a result says nothing about its devices.
        Kind.FenceAttemptEnded when e.FenceAttemptEnded is { Succeeded: false, Failure: not AttemptFailures.Unreported } failed =>
            new JournalLine(JournalKind.FenceAttemptFailed, failed.Name, FailureOf(failed)),
        Kind.FenceHeldBack => new JournalLine(
            JournalKind.FenceHeld, e.FenceHeldBack.Name, $"{e.FenceHeldBack.Detail} (operation {e.FenceHeldBack.Operation})"),
        Kind.GroupStop => StopOf(e),
        Kind.GroupReady => new JournalLine(
            JournalKind.SpaceRunning,
            e.GroupReady.Group,
            $"generation {e.GroupReady.Generation}{_startingMembers.GetValueOrDefault(e.GroupReady.Group)}"),
        _ => null,
    };

    private void Remember(ClusterEvent e)
    {
        if ((e.NodeDown?.Node ?? e.NodeFenced?.Node ?? e.NodeLeft?.Node) is { } node)
        {
            _formerMembers.Add(node);
        }

        _lastDown = e.NodeDown is null ? _lastDown : e;
        _lastAttempt = e.FenceAttemptEnded is null ? _lastAttempt : e;
        if (e.GroupStart is { } start)
        {
            string[] nodes = [.. start.Members.Select(member => member.NodeName).Distinct()];
            _startingMembers[start.Group] =
                $", members on {(nodes.Length > MaxNodesNamed ? $"{nodes.Length} nodes" : string.Join(", ", nodes))}";
        }
        else if ((e.GroupReady?.Group ?? e.GroupStop?.Group) is { } group)
        {
            _startingMembers.Remove(group);
        }
    }

    /// <summary>The log entry that declares a node down also stops the groups that it was in.</summary>
    private JournalLine StopOf(ClusterEvent e) => _lastDown?.Index == e.Index && !e.GroupStop.AcceptsExpiredLease
        ? new(JournalKind.SpaceBlocked, e.GroupStop.Group, $"waiting for {_lastDown.NodeDown.Name} to be fenced")
        : new(JournalKind.SpaceStopped, e.GroupStop.Group, e.GroupStop.Reason);

    /// <summary>The log entry that ends an attempt with evidence also marks the node as fenced.</summary>
    private string EvidenceOf(ClusterEvent e)
    {
        NodeFencedEvent fenced = e.NodeFenced;
        string source = fenced.Who.Length > 0 ? $", confirmed by {fenced.Who}"
            : _lastAttempt?.Index == e.Index && _lastAttempt.FenceAttemptEnded is { Succeeded: true, Device.Length: > 0 } attempt
                ? $", device {attempt.Device}"
                : "";
        return $"evidence {Words.Of(fenced.Evidence)}{source}{(fenced.Operation == 0 ? "" : $" (operation {fenced.Operation})")}";
    }

    private static string FailureOf(FenceAttemptEndedEvent failed) =>
        $"action {Words.Of(failed.Action)}{(failed.Device.Length == 0 ? "" : $", device {failed.Device}")}, {failed.Failure} "
        + $"(operation {failed.Operation}, attempt {failed.Attempt}){(failed.Detail.Length == 0 ? "" : $": {failed.Detail}")}";
}
