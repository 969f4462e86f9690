using System.Runtime.InteropServices;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Cuts;
using Cluster.Runtime.Feed;
using Cluster.Runtime.Fencing;
using Cluster.Runtime.Links;
using Cluster.Runtime.Processes;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Loop;

/// <summary>
/// Hands the effects of a step to those who carry them out, and publishes what changed. Runs on the loop's thread; never waits.
/// </summary>
internal sealed class EffectCarrier(
    LogThread log,
    SnapshotThread snapshots,
    SnapshotBoard board,
    PeerLinks links,
    EventFeed feed,
    LeaseBoard lease,
    FenceRunner fences,
    ExitProver exits,
    PortProber ports,
    KubeletProber kubelets,
    TimingStore timings,
    Action<RestartPoint> storePoint,
    ILogger logger)
{
    private static readonly TimeSpan s_waitsPause = TimeSpan.FromSeconds(5);

    private readonly VoterLinks _voters = new(links.Self, links.KeepConnected, () => links.Idle.IsLargeCluster);
    private readonly RollbackLog _rollbacks = new(links.Self, logger);
    private Predicate<NodeId>? _isLinkNeeded;
    private LogIndex _overdueAsOf;
    private NodeRuntimeStatus _status = new(default, Incarnation.None, MonotonicTime.DistantPast, false, 0, 0, FeatureLevels.First);
    private volatile string? _refusal;
    private LogStall? _stall;
    private string _waits = "";
    private MonotonicTime _waitsToldAt = MonotonicTime.DistantPast;

    /// <summary>Why the last join was refused; null once the node is a member. From any thread.</summary>
    public string? JoinRefusal => _refusal;

    /// <summary>What was last published. From any thread.</summary>
    public NodeRuntimeStatus Status => Volatile.Read(ref _status);

    /// <summary>Raised when <see cref="NodeRuntimeStatus.AppliedIndex"/> has moved.</summary>
    public ChangeNotifier Applied { get; } = new();

    /// <summary>Set when this node's life has ended by its own farewell.</summary>
    public TaskCompletionSource Left { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void CarryOut(NodeLoop loop, MonotonicTime now)
    {
        NodeEffects effects = loop.Node.Effects;
        foreach (ref readonly RaftMessage message in CollectionsMarshal.AsSpan(effects.RaftMessages))
        {
            links.Send(in message);
            if (message.Kind == RaftMessageKind.SnapshotChunk)
            {
                board.Sent(message.Data.Length);
            }
        }

        foreach (PeerMessage message in effects.Messages)
        {
            links.Send(message);
        }

        foreach (PeerMessage message in effects.StallMessages)
        {
            links.Send(message);
        }

        // Before the own write is begun: the others' writes are what a commit waits for longest.
        links.Flush();
        CarryOutLog(effects);
        Publish(loop.Node, effects, now);
        foreach (PowerQuestion question in effects.PowerQuestions)
        {
            fences.Ask(question);
        }

        CancelFences(effects);
        foreach (FenceOrder order in effects.FenceOrders)
        {
            fences.Start(order);
        }

        if (effects.TimingToStore is { } timing)
        {
            timings.Store(timing);
        }

        if (effects.PointToStore is { } point)
        {
            storePoint(point);
        }

        foreach (ExitQuestion question in effects.ExitQuestions)
        {
            exits.Ask(question);
        }

        foreach (CutProbe probe in effects.CutProbes)
        {
            ports.Start(probe);
        }

        foreach (KubeletProbe probe in effects.KubeletProbes)
        {
            kubelets.Start(probe);
        }

        // Last, so that whoever learns an outcome finds its consequences published.
        foreach ((ulong request, CommandOutcome outcome) in effects.Outcomes)
        {
            if (loop.Requests.Remove(request, out SubmitCall? call))
            {
                call.Answer(outcome);
            }
        }

        foreach (ulong read in effects.Reads)
        {
            if (loop.Reads.Remove(read, out BarrierCall? call))
            {
                call.Pass();
            }
        }

        effects.Clear();
    }

    /// <summary>Goes by other durations from now on.</summary>
    public void Retime(MembershipTiming timing) => links.HeartbeatInterval = timing.HeartbeatInterval;

    /// <summary>Counts what arrived of snapshots.</summary>
    public void NoteReceived(in RaftMessage message)
    {
        if (message.Kind == RaftMessageKind.SnapshotChunk)
        {
            board.Received(message.Data.Length);
        }
    }

    private void CarryOutLog(NodeEffects effects)
    {
        if (effects.Writes.Count > 0)
        {
            log.Enqueue(effects.Writes);
            foreach (LogWrite write in effects.Writes)
            {
                if (write.Kind == LogWriteKind.UseSnapshot)
                {
                    board.Compacted();
                }
            }
        }

        if (effects.SnapshotSaves.Count > 0)
        {
            snapshots.Enqueue(effects.SnapshotSaves);
        }

        if (effects.StateTooLarge is { } bytes)
        {
            board.NotSaved();
            RuntimeLog.StateTooLarge(logger, bytes);
        }
    }

    private void Publish(ClusterNode node, NodeEffects effects, MonotonicTime now)
    {
        if (effects.Restored is { } snapshot)
        {
            board.Restored();
            RuntimeLog.Restored(logger, snapshot.Index.Value, snapshot.Bytes);
        }

        if (effects.EventsDroppedThrough is { } dropped)
        {
            feed.Restart(dropped);
        }

        feed.Capacity = node.Settings.Limits.EventsRetained;
        feed.Append(effects.Events);
        feed.DropThrough(node.State.Events.DroppedThrough);
        links.Observe(node.State, effects, now);
        if (effects.PeersChanged)
        {
            links.Update([.. node.State.Nodes.Select(PeerOf)]);
        }

        _voters.Observe(node, effects, now);
        links.Idle.Sweep(_isLinkNeeded ??= _voters.Needs, now);
        PublishLease(node, now, effects.IncarnationEnded, effects.StaysEnded);
        PublishStatus(node, now, effects.Events.Count > 0 || effects.Restored is not null);
        if (effects.IncarnationEnded is not null && node.HasLeft)
        {
            Left.TrySetResult();
        }

        if (_refusal is not null && node.Incarnation != Incarnation.None)
        {
            _refusal = null;
        }

        if (effects.JoinRefused is { } refusal && refusal != _refusal)
        {
            // One line for each reason, not for each attempt.
            _refusal = refusal;
            RuntimeLog.JoinRefused(logger, refusal);
        }

        TellOfWaiting(node, now);
        _rollbacks.Observe(node);
        LogChangeOf(node.Stall, node.State);
    }

    private void LogChangeOf(LogStall? stall, ClusterState state)
    {
        if (ReferenceEquals(stall, _stall))
        {
            return;
        }

        _stall = stall;
        if (stall is null)
        {
            RuntimeLog.LogStallEnded(logger);
        }
        else
        {
            RuntimeLog.LogStalled(logger, stall.Describe(id => state.FindNode(id)?.Name));
        }
    }

    // The reason names everybody who is still unheard, so in a large cluster it changes with each of them: a line now and then will do.
    private void TellOfWaiting(ClusterNode node, MonotonicTime now)
    {
        if (node.TakesPart ? _waits.Length == 0 : now < _waitsToldAt + s_waitsPause)
        {
            return;
        }

        if (node.WaitsToTakePart is var waits && waits != _waits)
        {
            (_waits, _waitsToldAt) = (waits, now);
            RuntimeLog.WaitsToTakePart(logger, waits.Length == 0 ? "the wait has ended" : waits);
        }
    }

    private static NodePeer PeerOf(NodeRecord node)
    {
        List<PeerAddress> addresses = [];
        foreach (string text in node.Addresses)
        {
            if (PeerAddress.TryParse(text, out PeerAddress address))
            {
                addresses.Add(address);
            }
        }

        return new NodePeer(node.Id, node.Name, addresses);
    }

    /// <summary>Agents must not go on with attempts that the ledger holds for ended, nor for a life that is over.</summary>
    private void CancelFences(NodeEffects effects)
    {
        foreach (ClusterEvent clusterEvent in effects.Events)
        {
            if (clusterEvent.FenceAttemptEnded is { } ended)
            {
                fences.Cancel(new OperationId(ended.Operation), ended.Attempt);
            }
        }

        foreach (ulong question in effects.PowerQuestionCancels)
        {
            fences.CancelQuestion(question);
        }

        foreach ((OperationId operation, uint attempt) in effects.FenceCancels)
        {
            fences.Cancel(operation, attempt);
        }

        if (effects.IncarnationEnded is not null)
        {
            fences.CancelAll();
        }
    }

    private void PublishLease(ClusterNode node, MonotonicTime now, string? ended, string? stopped)
    {
        LeaseView old = lease.Current;
        TimeSpan? overdueAfter = node.State.AppliedIndex == _overdueAsOf ? old.OverdueAfter : node.LeaseOverdueAfter;
        _overdueAsOf = node.State.AppliedIndex;
        if (node.LeaseDeadline == old.Deadline
            && overdueAfter == old.OverdueAfter
            && node.LocalIncarnation == old.Incarnation
            && node.IsResuming == old.IsResuming
            && node.IsStoppedWithoutQuorum == old.IsStopped
            && ended is null
            && stopped is null)
        {
            return;
        }

        LeaseView view = old with
        {
            Incarnation = node.LocalIncarnation,
            IsResuming = node.IsResuming,
            Deadline = node.LeaseDeadline,
            OverdueAfter = overdueAfter,
            IsStopped = node.IsStoppedWithoutQuorum,
            AwaitsLease = node.IsGuarded && node.LeaseDeadline == MonotonicTime.DistantPast,
        };
        if (stopped is not null)
        {
            RuntimeLog.StaysEnded(logger, stopped);
            view = view with { LastEnded = old.Incarnation, EndReason = stopped, Ends = old.Ends + 1 };
        }

        if (ended is not null)
        {
            RuntimeLog.IncarnationEnded(logger, old.Incarnation.Value, ended);
            view = view with { LastEnded = old.Incarnation, EndReason = ended, Ends = old.Ends + 1, LostLife = old.LostLife || !node.HasLeft };
        }

        if (view.Incarnation != old.Incarnation && view.Incarnation != Incarnation.None)
        {
            RuntimeLog.IncarnationBegan(logger, view.Incarnation.Value);
        }

        if (old.IsResuming && !view.IsResuming && view.Incarnation == old.Incarnation)
        {
            RuntimeLog.Resumed(logger, view.Incarnation.Value);
        }

        lease.NoteRenewal(view, now, node.Settings.Timing.Lease);
        lease.Publish(view);
    }

    private void PublishStatus(ClusterNode node, MonotonicTime now, bool stateChanged)
    {
        NodeRuntimeStatus old = _status;
        ReplicatedLogStatus status = node.Log.Status;
        bool quorate = node.IsQuorate(now);

        // A lease goes on while a new leader has yet to be confirmed.
        bool isBroken = !quorate && now >= node.LeaseDeadline;
        MonotonicTime quorateSince = isBroken ? MonotonicTime.DistantFuture : MonotonicTime.Min(old.QuorateSince, now);
        MonotonicTime leaderSeenAt = MonotonicTime.Max(old.LeaderSeenAt, node.LeaderSeenAt);
        links.History = LinkHistory.Of(node, status.LastIndex);
        links.NoteQuorum(quorate);
        if (!stateChanged
            && status == old.Log
            && node.Incarnation == old.Incarnation
            && node.LeaseDeadline == old.LeaseDeadline
            && leaderSeenAt == old.LeaderSeenAt
            && quorateSince == old.QuorateSince
            && node.State.FeatureLevel == old.FeatureLevel
            && quorate == old.IsQuorate)
        {
            return;
        }

        if (status.Term != old.Log.Term || status.Role != old.Log.Role || status.Leader != old.Log.Leader)
        {
            string leader = status.Leader.Value == 0 ? "no leader is known"
                : $"the leader is {node.State.FindNode(status.Leader)?.Name ?? $"node {status.Leader.Value}"}";
            string role = status.Role == LogRole.PreCandidate ? "pre-candidate" : status.Role.ToString().ToLowerInvariant();
            RuntimeLog.Role(logger, status.Term.Value, role, leader);
        }

        if (node.State.FeatureLevel != old.FeatureLevel)
        {
            links.FeatureFloor = node.State.FeatureLevel;
            RuntimeLog.FeatureLevelReached(logger, node.State.FeatureLevel, FeatureLevels.Understood);
        }

        (int waiting, int open) = stateChanged ? Count(node.State) : (old.GroupsWaiting, old.OpenFenceOperations);
        Volatile.Write(
            ref _status,
            new NodeRuntimeStatus(status, node.Incarnation, node.LeaseDeadline, quorate, waiting, open, node.State.FeatureLevel)
            {
                AppliedIndex = node.State.AppliedIndex,
                QuorateSince = quorateSince,
                LeaderSeenAt = leaderSeenAt,
            });
        if (node.State.AppliedIndex != old.AppliedIndex)
        {
            Applied.Raise();
        }
    }

    private static (int GroupsWaiting, int OpenOperations) Count(ClusterState state)
    {
        int waiting = 0;
        foreach (GroupRecord group in state.Groups)
        {
            waiting += group.Phase is GroupPhase.Stopped or GroupPhase.Starting ? 1 : 0;
        }

        int open = 0;
        foreach (FenceOperation operation in state.Operations)
        {
            open += operation.Phase == FencePhase.Closed ? 0 : 1;
        }

        return (waiting, open);
    }
}
