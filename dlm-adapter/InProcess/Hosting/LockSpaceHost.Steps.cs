using System.Diagnostics;
using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Membership;
using Cluster.Threading;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>Inputs to the core, and what it wants done.</content>
internal sealed partial class LockSpaceHost
{
    /// <summary>How many entries a long job handles before it leaves the gate: about a millisecond of work.</summary>
    public const int SliceSize = 512;

    // With more requests than this under way others soon follow, and share a write with what is sent now.
    private const int FewWaiting = 4;

    // Short against the cores' own times (an acknowledgement waits 20 ms); a renewed lease is seen this much later at most.
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(10);

    private MonotonicTime _leaseGiven = MonotonicTime.DistantPast;
    private MonotonicTime _tickedAt;
    private TickPace? _pace;
    private bool _broken;
    private bool _isSliceQueued;
    private bool _wasOverdue;

    // Steps under way. Each may go on to use the core, so nothing stays unrecorded within one.
    private int _steps;

    /// <summary>Read under the gate.</summary>
    public bool IsEnded => Users.IsEnded;

    /// <summary>The space has ended because this member's settings differ from the others', so joining again is futile.</summary>
    public bool IsMisconfigured { get; private set; }

    /// <summary>
    /// Makes one input to the core and carries out what it wants. Called under the gate; calls made by the reports that this
    /// gives out only make their input, the outer call carries out. A failure ends the space: the core's state cannot be trusted
    /// any more. After the end this does nothing.
    /// </summary>
    public void Step<TState>(TState state, Action<TState, MonotonicTime> input)
        where TState : allows ref struct
    {
        if (_broken || IsEnded)
        {
            return;
        }

        _steps++;
        try
        {
            MonotonicTime now = _options.Clock();
            Users.BeginStep(now);
            if (!RefreshLease(now))
            {
                End("the node's incarnation has ended: its lease was withdrawn");
                return;
            }

            input(state, now);
            SaveTestimonies();
            if (!Users.Reports.IsDelivering)
            {
                CarryOut();
                Inquiries.Deliver();
                if (_pace is { } pace && pace.IsSlowed(now))
                {
                    pace.Hasten(TickDueAt(now));
                }
            }

            if (Core.Summary is { IsAwaited: true })
            {
                _publisher!.PublishIfDue(now);
            }

            if (Core.HasBacklog && !_isSliceQueued)
            {
                _isSliceQueued = true;
                GateQueue.Post(RunSlice);
            }

            if (Core.State == LockSpaceState.Ended && !IsEnded)
            {
                IsMisconfigured = true;
                End(Core.EndReason);
            }
        }
        catch (Exception e)
        {
            _broken = true;
            LogCoreFailed(e, Name, Id.Value);
            End($"internal error in the lock manager: {e.Message}");
        }
        finally
        {
            _steps--;
        }
    }

    /// <summary>To be called before the core, the list of locks or a lock's number is used outside a step.</summary>
    public void RecordGrants()
    {
        if (!Users.Unrecorded.IsEmpty)
        {
            Step(0, static (_, _) => { });
        }
    }

    /// <summary>Ends the member: everything held is lost, and its holders are notified before any other member is.</summary>
    public void End(string reason)
    {
        lock (Gate)
        {
            if (IsEnded)
            {
                return;
            }

            Core.Summary?.Freeze();
            Loss.TrySignal(reason);
            Users.End(reason);
            if (Core.State != LockSpaceState.Ended && !_broken)
            {
                if (_options.Testimonies is not null && !AcceptsExpiredLease && HasSuspect)
                {
                    Core.TestifyBeforeEnd();
                }

                Core.FinishTestimony();
                SaveTestimonies();
                Core.End(reason);
                Core.Effects.Clear(); // only the loss, which is reported already
            }

            Port.Close();
            GateQueue.Resume();
            _duties.LeaveIfUnused();
        }

        LogEnded(Name, Id.Value, reason);
    }

    /// <summary>
    /// Hands a renewed lease to the core. False when the lease that the core has was withdrawn: it has not run out, and yet it is
    /// not held.
    /// </summary>
    private bool RefreshLease(MonotonicTime now)
    {
        MonotonicTime deadline = _lease.Deadline;
        if (_lease.IsHeld)
        {
            if (deadline > _leaseGiven)
            {
                _leaseGiven = deadline;
                Core.SetLease(deadline, now);
                GateQueue.Resume();
            }

            return true;
        }

        // Not held because time has passed: then the clock is beyond every deadline that was ever given. Otherwise it was
        // withdrawn.
        return _leaseGiven <= _options.Clock();
    }

    private void RunSlice()
    {
        _isSliceQueued = false;
        Step(Core, static (core, now) => core.Tick(now));
    }

    private void SaveTestimonies()
    {
        if (Core.TakeChangedTestimonies() is { } changed)
        {
            _options.Testimonies?.Save(changed);
        }
    }

    private void CarryOut()
    {
        LockSpaceEffects effects = Core.Effects;
        if (effects.IsEmpty)
        {
            return;
        }

        if (effects.HasReports)
        {
            Users.Reports.Deliver();
        }

        for (int sent = 0; sent < effects.Messages.Count && !IsEnded; sent++)
        {
            Port.Queue(effects.Messages[sent]);
        }

        Generation? recovered = effects.Recovered.Count > 0 ? effects.Recovered[^1] : null;
        effects.Clear();
        if (recovered is { } generation)
        {
            Users.Counters.Recoveries++;
            _duties.Acknowledge(generation);
            Replay.NotifyRecovered();
            GateQueue.Resume();
        }

        if (!_receiver.IsReceiving)
        {
            Port.Flush(now: Users.Counters.Waiting <= FewWaiting, mayBeCarried: _isPlainUnlock);
        }
    }

    private async Task TickAsync(CancellationToken stop)
    {
        using PeriodicTimer timer = new(TickInterval, Lanes.Clock);
        try
        {
            await TickAsync(timer, stop).On(Lanes.Library);
        }
        finally
        {
            lock (Gate)
            {
                _pace = null;
            }
        }
    }

    private async Task TickAsync(PeriodicTimer timer, CancellationToken stop)
    {
        TickPace pace = new(timer);
        long reportedAt = Stopwatch.GetTimestamp();
        while (await timer.WaitForNextTickAsync(stop).PostedTo(Lanes.Library))
        {
            lock (Gate)
            {
                if (IsEnded)
                {
                    return;
                }

                _pace = null;
                Step(this, static (host, now) =>
                {
                    host._tickedAt = now;
                    host.Observer?.OnTick(now);
                    host._publisher?.PublishIfDue(now);
                    if (host.Core.NextTick <= now)
                    {
                        host.Core.Tick(now);
                    }
                });
                Port.Flush(now: false); // of messages whose connection ended before it was told that it had caught up
                if (!IsEnded)
                {
                    pace.Plan(_tickedAt, TickDueAt(_tickedAt));
                    _pace = pace;
                }
            }

            if (Stopwatch.GetElapsedTime(reportedAt) >= GroupDuties.ReportInterval)
            {
                reportedAt = Stopwatch.GetTimestamp();
                _duties.ReportHealth();
                ReportLoad();
                EndHoldersIfOverdue();
            }
        }
    }

    // The observer is polled, and a request may be waiting for it.
    private MonotonicTime TickDueAt(MonotonicTime now) =>
        Observer is not null || Users.Counters.Waiting > 0
            ? now
            : TickPace.DueAt(now, _leaseGiven, Core.NextTick);

    // Only at the second check in a row: a process that wakes from a pause has yet to read the renewals.
    private void EndHoldersIfOverdue()
    {
        bool wasOverdue = _wasOverdue;
        _wasOverdue = AcceptsExpiredLease && _lease.IsOverdue;
        if (wasOverdue && _wasOverdue && GetStatus().Counters.Held > 0)
        {
            _options.EndHolders(this, "this node's lease is overdue, so the lock space may have gone on without it");
        }
    }

    private void ReportLoad()
    {
        int percent = _options.MeasureLoad(); // reads a file, so not under the gate
        bool wasBusy, isBusy;
        lock (Gate)
        {
            wasBusy = Core.IsBusy;
            Step((Host: this, percent), static (s, now) => s.Host.Core.SetLoad(s.percent, now));
            isBusy = Core.IsBusy;
        }

        if (isBusy != wasBusy)
        {
            LogLoad(Name, Id.Value, isBusy ? "busy" : "idle", percent);
        }
    }

    [LoggerMessage(
        EventId = 4111,
        Level = LogLevel.Critical,
        Message = "Lock space {Space}, member {Member}: internal error; the lock space ends for this process")]
    private partial void LogCoreFailed(Exception exception, string space, ulong member);

    [LoggerMessage(
        EventId = 4112,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member} has ended: {Reason}")]
    private partial void LogEnded(string space, ulong member, string reason);

    [LoggerMessage(
        EventId = 4123,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}: dropped the list of locks that member {Member} sent before its exit, because {Fault}. "
            + "Resources that it may hold can stay blocked until its lock manager is back or its node is fenced")]
    private partial void LogDroppedDeclaration(string space, ulong member, string fault);

    [LoggerMessage(
        EventId = 4350,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: its node counts as {State} for mastering (CPU load {Percent} %)")]
    private partial void LogLoad(string space, ulong member, string state, int percent);
}
