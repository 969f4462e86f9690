using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// The governor: no operation that is held back begins, and no more operations that the cluster opened by itself begin within a window than may, but for those that an
/// operator let go on. What one of two does by its own intent is held to that when it is ordered, by what that one knows to have begun until then: recorded it is later, and what
/// its log still held when the two lost each other is committed between the two. And no operation goes on once as many of its attempts have failed as may, before an operator says so.
/// </summary>
/// <remarks>
/// A node that commits many entries at once shows them, and what they led to, when all are applied: from where on the governor is in force, and what it allows, is told by the log's
/// order. What began before counts for nothing, as a build that knows no governor would not have counted it.
/// </remarks>
internal sealed class GovernorChecker(World world, FenceLog fences) : Checker(world)
{
    private static readonly FencePolicy s_defaults = new();

    private readonly SortedSet<ulong> _held = [];
    private readonly SortedSet<ulong> _waived = [];
    private readonly SortedSet<ulong> _recorded = [];
    private readonly List<(ulong Index, long At, uint Node)> _begun = [];
    private readonly List<(ulong Index, int Max, TimeSpan Window)> _limits = [(0, s_defaults.WindowMax, s_defaults.Window)];
    private readonly List<(ulong Index, int Max)> _attemptLimits = [(0, s_defaults.AttemptsMax)];
    private readonly SortedDictionary<ulong, (int Count, ulong Newest, long KnownMs)> _failures = [];
    private readonly List<uint> _fenced = [];
    private int _rebootsMax = s_defaults.RebootsMax;
    private ulong _governedFrom = ulong.MaxValue;

    public override string Rule => "governor";

    public override void Committed(Daemon at, in LogEntry entry, bool first)
    {
        if (!first || entry.Kind != EntryKind.Command)
        {
            return;
        }

        Command command = Command.Parser.ParseFrom(entry.Payload.Span);
        if (command.FenceAttemptStart is { IntentWasLocal: true })
        {
            _recorded.Add(entry.Index.Value);
        }
        else if (command.FeatureRaise is { Level: >= FeatureLevels.Fencing })
        {
            // No daemon here understands less, so none is refused.
            _governedFrom = Math.Min(_governedFrom, entry.Index.Value);
        }
    }

    public override void Ordered(FenceOrder order, Daemon executor)
    {
        ClusterState state = executor.Core.State;
        if (order.Operation.Value != 0 || state.FeatureLevel < FeatureLevels.Fencing || state.FindNode(order.Target) is not { } target)
        {
            return;
        }

        FenceOperation? operation = state.OpenOperation(target.Id, target.Incarnation);
        if (operation?.Hold == HoldCause.Attempts)
        {
            Fail($"{executor.Machine.Name} has {order.Target} switched off by its own attempt {order.Attempt} although operation {operation.Id} has failed as often as it may");
        }

        ulong known = state.AppliedIndex.Value;
        if (operation is null || (operation.Attempts.Count == 0 && CountsAtFirstAttempt(operation.Id.Value, known)))
        {
            string what = $"{executor.Machine.Name}'s own attempt {order.Attempt} on {order.Target}";
            RequireRoom(what, known, target.Id.Value);
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.NodeFenced:
                _fenced.Add(clusterEvent.NodeFenced.Node);
                break;
            case ClusterEvent.KindOneofCase.FenceHeldBack:
                _held.Add(clusterEvent.FenceHeldBack.Operation);
                break;
            case ClusterEvent.KindOneofCase.FenceReleased:
                _held.Remove(clusterEvent.FenceReleased.Operation);
                if (clusterEvent.FenceReleased.Who.Length > 0)
                {
                    _waived.Add(clusterEvent.FenceReleased.Operation);
                    _failures.Remove(clusterEvent.FenceReleased.Operation);
                }

                break;
            case ClusterEvent.KindOneofCase.SettingsChanged:
                FencingSettings fencing = clusterEvent.SettingsChanged.Settings.Fencing ?? new FencingSettings();
                int max = fencing.WindowMax == 0 ? s_defaults.WindowMax : (int)fencing.WindowMax;

                // A longer window does not bring back what has left the shorter one.
                _begun.RemoveAll(each => World.Now - each.At >= SimTime.Of(_limits[^1].Window) / SimClock.FastestRate);
                _rebootsMax = fencing.RebootsMax == 0 ? s_defaults.RebootsMax : (int)fencing.RebootsMax;
                _attemptLimits.Add((clusterEvent.Index, (int)fencing.AttemptsMax));
                _limits.Add((clusterEvent.Index, max, fencing.WindowMs == 0 ? s_defaults.Window : TimeSpan.FromMilliseconds(fencing.WindowMs)));
                break;
            case ClusterEvent.KindOneofCase.FenceAttemptStarted when clusterEvent.FenceAttemptStarted.Action == AttemptAction.SwitchOff:
                Begins(clusterEvent.FenceAttemptStarted, clusterEvent);
                break;
            case ClusterEvent.KindOneofCase.FenceAttemptEnded when clusterEvent.FenceAttemptEnded is { Action: AttemptAction.SwitchOff, Succeeded: false } ended:
                Failed(ended, clusterEvent.Index);
                break;
            default:
                break;
        }
    }

    /// <summary>The fence of a running node counts from when it ends that node's lease.</summary>
    public override void FenceBegan(BegunFence fence)
    {
        if (fence is { IsAutomatic: true, Request: not null } && fence.Index > fences.GatedFrom)
        {
            RequireRoom($"f{fence.Opened.Operation}", fence.Index, fence.Opened.Node);
            _begun.Add((fence.Index, fence.At, fence.Opened.Node));
        }
    }

    private bool CountsAtFirstAttempt(ulong operation, ulong index) =>
        !_waived.Contains(operation) && fences.IsForSilence(operation, index);

    private void Failed(FenceAttemptEndedEvent ended, ulong index)
    {
        // Whose executor was lost says nothing of the devices.
        if (ended.Failure != "unknown")
        {
            _failures[ended.Operation] = (_failures.GetValueOrDefault(ended.Operation).Count + 1, index, Daemon.WallClockMs(World.Now));
        }
    }

    private void Begins(FenceAttemptStartedEvent started, ClusterEvent told)
    {
        ulong index = told.Index;
        if (_held.Contains(started.Operation))
        {
            Fail($"attempt f{started.Operation}.{started.Attempt} began although the operation is held back");
        }

        if (!_recorded.Contains(index))
        {
            RequireAttemptLeft(started, told.AtUnixMs);
        }

        bool isCounted = started.Attempt == 1 && CountsAtFirstAttempt(started.Operation, index);
        if (!isCounted || index < _governedFrom)
        {
            return;
        }

        if (!_recorded.Contains(index))
        {
            RequireRoom($"f{started.Operation}", index, started.Node);
        }

        _begun.Add((index, World.Now, started.Node));
    }

    /// <summary>
    /// Who let it begin knew of the newest failure, and went by the limit that was in force then or by a later one. A failure may have been on its way when an attempt in place of one
    /// whose executor had left was proposed: it is not judged by what nobody knew.
    /// </summary>
    private void RequireAttemptLeft(FenceAttemptStartedEvent started, long proposedMs)
    {
        (int count, ulong newest, long knownMs) = _failures.GetValueOrDefault(started.Operation);
        if (newest < _governedFrom || knownMs >= proposedMs)
        {
            return;
        }

        int inForce = _attemptLimits.FindLastIndex(limit => limit.Index <= newest);
        List<(ulong Index, int Max)> limits = _attemptLimits[inForce..];
        if (limits.TrueForAll(limit => limit.Max > 0 && count >= limit.Max))
        {
            Fail($"attempt f{started.Operation}.{started.Attempt} began although {count} have failed and no operator has overridden the limit");
        }
    }

    private void RequireRoom(string what, ulong known, uint target)
    {
        // The clock of the leader, or of the one that is alone, decides, and it may be as fast as clocks get.
        (_, int max, TimeSpan within) = _limits.Last(limit => limit.Index <= known);
        long window = (long)(SimTime.Of(within) / SimClock.FastestRate);
        uint[] nodes = [.. _begun.Where(each => each.Index <= known && World.Now - each.At < window).Select(each => each.Node)];

        // Another node counts once. The target's own operations do not count against the one that may end its reboot loop.
        int own = nodes.Count(node => node == target);
        bool mayEndLoop = own <= _rebootsMax && _fenced.Count(node => node == target) >= _rebootsMax;
        int recent = new SortedSet<uint>(nodes.Where(node => node != target)).Count + (mayEndLoop ? 0 : own);
        if (recent >= max)
        {
            Fail($"{what} is operation number {recent + 1} that began within {within.TotalSeconds:F1} s; {max} may");
        }
    }
}
