using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>What the shell reports of fence devices, and what it asks before it uses one (S9).</content>
public sealed partial class ClusterNode
{
    /// <summary>Reports what came of a fence order.</summary>
    public void AttemptFinished(OperationId operation, uint attempt, AttemptOutcome outcome, MonotonicTime now)
    {
        Begin(now);
        _evidence.Finished(operation, attempt, outcome, now);
        AdvancePaced(now);
    }

    /// <summary>Reports that the devices of an order <see cref="FenceOrder.IsInTurn"/> have answered.</summary>
    /// <returns>Whether they may get the order within <paramref name="lead"/>. Else they could act in the peer's turn.</returns>
    public bool OrderReachedDevices(FenceOrder order, MonotonicTime now, TimeSpan lead = default) =>
        _standoff.ReachedDevices(order.Attempt, lead, now);

    /// <summary>Reports what each device of a level answered to a <see cref="PowerQuestion"/>; empty if that failed.</summary>
    public void PowerAnswered(ulong id, IReadOnlyList<DeviceAnswer> answers, MonotonicTime now)
    {
        Begin(now);
        _inquiry.Answered(id, answers, SubmitInternal);
        AdvancePaced(now);
    }

    /// <summary>Reports that a kubelet has answered, or that its machine has refused the connection.</summary>
    public void KubeletAnswered(KubeletProbe probe, bool isRefusal, MonotonicTime now)
    {
        Begin(now);
        _kubelets.Answered(probe, isRefusal, now);
        _peerKubelet.Answered(probe, isRefusal, now);
    }

    /// <summary>Reports whether any link to the other nodes has a carrier. One of two nodes without one gives way.</summary>
    public void NoteCarrier(bool hasCarrier) => _turns.HasCarrier = hasCarrier;

    /// <summary>Reports all nodes whose Kubernetes Nodes are cordoned. Their kubelets may be stopped without a limit.</summary>
    public void NoteCordoned(IReadOnlyList<NodeId> nodes) => _kubelets.Cordoned = _peerKubelet.Cordoned = nodes;

    /// <summary>Reports all nodes whose kubelets are behind a firewall, and those that have renewed their Leases.</summary>
    /// <returns>The nodes whose Leases in Kubernetes are to be read now.</returns>
    public IReadOnlyList<NodeId> NoteFilteredKubelets(
        IReadOnlyList<NodeId> filtered, IReadOnlyList<NodeId> renewed, MonotonicTime now)
    {
        // Not for the peer of two nodes: their turns need equal waits on both sides.
        _kubelets.Filtered = filtered;
        foreach (NodeId node in renewed)
        {
            _kubelets.Renewed(node);
        }

        return [.. filtered.Where(node => _kubelets.IsAsking(node, now))];
    }

    /// <summary>To be called just before a device is asked for a node's power state. Changes nothing.</summary>
    /// <returns>Null if there is no such node.</returns>
    public ReadingStart? BeginReading(DeviceKey device, string target) => _witness.Begin(device, target);

    /// <summary>Reports that a probe read "on" for every supply of its target, or "off" for at least one.</summary>
    public void DeviceProbed(ReadingStart start, bool isOn, MonotonicTime now)
    {
        Begin(now);

        // One of two nodes is still a member while its peer switches its supplies off one by one.
        if (isOn || !_standoff.Attempts.Any(attempt => attempt.Target == start.Target))
        {
            _witness.Probed(start, isOn, now);
        }

        Advance(now);
    }

    /// <summary>
    /// Reports that an attempt read "on" for every supply of its target, so that later attempts can build on it.
    /// </summary>
    public void DeviceSeenOn(ReadingStart start, MonotonicTime now)
    {
        Begin(now);
        _witness.Note(start, DeviceStanding.StandingSeenOn, hasLease: false);
        Advance(now);
    }

    /// <summary>
    /// Whether a reported reading has had all its effect on <see cref="DistrustOf(DeviceKey, string)"/>, on every node.
    /// </summary>
    public bool IsSettled(ReadingStart start) => _witness.IsSettled(start);

    /// <summary>Why a device's "off" would be no evidence for a node now; null if it would be.</summary>
    public Distrust? DistrustOf(DeviceKey device, string target) =>
        State.FindNode(target) is { } node ? _witness.Judge(node, device) : Distrust.Unseen(target);

    /// <summary>Why a device's "off" would be no evidence in an attempt; null if it would be.</summary>
    public Distrust? DistrustOf(FenceOrder order, DeviceUse use) => _evidence.Judge(order, use);

    /// <summary>The workloads that this node is to release now (S10). The result shares nothing with the node.</summary>
    public ReleaseDuty ReleaseDutyAt(MonotonicTime now) =>
        _workloads.Duty(Log.Status.Leader, _isMember && IsQuorate(now), now, _dutyLog.WallClockMs);

    private void ReportAttempt(
        OperationId operation, uint attempt, AttemptOutcome outcome, List<DeviceNote> notes, MonotonicTime now)
    {
        if (operation == default)
        {
            _standoff.Finished(attempt, outcome, now);
            return;
        }

        _standoff.Finished(operation, attempt, outcome);
        SubmitInternal(new Command
        {
            FenceAttemptEnd = new FenceAttemptEnd
            {
                Operation = operation.Value,
                Attempt = attempt,
                Succeeded = outcome.Succeeded,
                Evidence = outcome.Evidence,
                Detail = outcome.Detail,
                Device = outcome.Device,
                TookMs = (long)outcome.Took.TotalMilliseconds,
                Failure = outcome.Failure,
                Notes = { notes },
                IsUnread = outcome.IsUnread,
                WasOff = outcome.Uses.Count > 0 && outcome.Uses.All(use => use.WasSeenOff),
            },
        });
    }
}
