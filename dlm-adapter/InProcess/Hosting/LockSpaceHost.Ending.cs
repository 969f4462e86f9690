using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>
/// The end of the stay in this process: the node's incarnation is over, the core has failed, or the user leaves. Who had locks may act on them until he
/// gives them up, so the member leaves its group only then: that is what gives them to others.
/// </content>
internal sealed partial class LockSpaceHost
{
    /// <summary>True when the space has ended because this member's settings are not those of the others: joining again with them is in vain.</summary>
    public bool IsMisconfigured { get; private set; }

    /// <summary>
    /// Ends the stay in this process: everything held is lost, and its holders are told before anybody else may hear of it.
    /// </summary>
    public void End(string reason)
    {
        lock (_gate)
        {
            if (_ended)
            {
                return;
            }

            OrphansAtEnd = GetOrphanGrants()!;
            _ended = true;
            Loss.TrySignal(reason);
            _unrecorded.HandOver(_locks);
            foreach (HostedLock held in _locks.Values.ToArray())
            {
                held.OnLost(reason);
                if (held is HostedOrphan || held.State is not (HostedLockState.Held or HostedLockState.Converting))
                {
                    _locks.Remove(held.Id); // nobody has it
                }
            }

            _orphans.Clear();
            _counters.Clear();
            if (_core.State != Mastering.LockSpaceState.Ended && !_broken)
            {
                _core.End(reason);
                _core.Effects.Clear(); // All it reports is the loss, which everybody knows.
            }

            _port.Close();
            LeaveIfUnused();
        }

        LogEnded(Name, Id.Value, reason);
    }

    // Under the gate, after the end.
    private void LeaveIfUnused()
    {
        if (_locks.Count == 0 && Volatile.Read(ref _disposed) == 0)
        {
            _unused.TrySetResult();
        }
    }

    /// <summary>The others wait for a member that can be one no more: it leaves without its user's help.</summary>
    private async Task LeaveWhenUnfitAsync(CancellationToken stop)
    {
        await _unused.Task.WaitAsync(stop).ConfigureAwait(false);
        while (!await TryLeaveAsync(stop).ConfigureAwait(false))
        {
            await Task.Delay(AcknowledgePause, stop).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryLeaveAsync(CancellationToken stop)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(LeaveTimeout);
        try
        {
            await _group.LeaveAsync(deadline.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            LogLeaveFailed(e, Name, Id.Value);
            return e is not OperationCanceledException; // refused: there is no connection to the daemon any more, and will be none
        }
    }

    [LoggerMessage(
        EventId = 4112,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member} has ended: {Reason}")]
    private partial void LogEnded(string space, ulong member, string reason);
}
