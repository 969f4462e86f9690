using System.Diagnostics;
using Cluster.Client;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>
/// What comes from outside but from other members: the group's changes, time. Each loop ends the space when it fails.
/// </content>
internal sealed partial class LockSpaceHost
{
    // Short against the cores' own times (an acknowledgement waits 20 ms); a renewed lease is seen this much later at most.
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AcknowledgeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AcknowledgePause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _unused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _outOfGroup = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _loops = Task.CompletedTask;
    private int _disposed;

    /// <summary>
    /// Leaves: what is held here is lost, its holders are told, and then the group hears that nothing is held here any more.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        End("this member is leaving");
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loops.ConfigureAwait(false);
        try
        {
            // Leaves unless that was done; after the end of an incarnation it tells the daemon that nothing acts for the old one
            // any more.
            await DisposeGroupAsync().WaitAsync(LeaveTimeout).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            LogLeaveFailed(e, Name, Id.Value);
        }

        _stop.Dispose();
    }

    private async Task DisposeGroupAsync()
    {
        try
        {
            await _group.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _outOfGroup.TrySetResult();
        }
    }

    private void Start()
    {
        Task ticking = Task.Run(() => GuardAsync(TickAsync));
        _loops = Task.WhenAll(
            Task.Run(() => GuardAsync(FollowGroupAsync)),
            Task.Run(() => GuardAsync(AcknowledgeAsync)),
            Task.Run(() => GuardAsync(async stop =>
            {
                await LeaveWhenUnfitAsync(stop).ConfigureAwait(false);
                _outOfGroup.TrySetResult();
            })),
            Task.Run(() => GuardAsync(FollowNodeAsync)),
            ticking);

        // Not one of the loops: they are stopped before the member leaves, and leaving may have to wait for quorum.
        _ = ReportUntilLeftAsync(ticking);
    }

    private async Task GuardAsync(Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(_stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Leaving.
        }
        catch (Exception e)
        {
            LogLoopFailed(e, Name, Id.Value);
            End($"internal error in the lock manager: {e.Message}");
        }
    }

    private async Task FollowGroupAsync(CancellationToken stop)
    {
        await foreach (GroupChange change in _group.Changes.ReadAllAsync(stop).ConfigureAwait(false))
        {
            switch (change)
            {
                case GroupChange.Stopped stopped:
                    LogStopped(Name, Id.Value, stopped.Generation.Value, stopped.Reason);
                    lock (_gate)
                    {
                        Follow((Host: this, stopped), static (s, now) =>
                            s.Host._core.Stop(s.stopped.Generation, s.stopped.Departed, now));
                    }

                    break;
                case GroupChange.Started started:
                    LogStarted(Name, Id.Value, started.Generation.Value, started.Members.Count, started.Departed.Count);
                    lock (_gate)
                    {
                        Follow((Host: this, started), static (s, now) =>
                        {
                            s.Host._port.SetMembers(s.started.Members);
                            s.Host._core.Start(s.started.Generation, s.started.Members, s.started.Departed, now);
                        });
                    }

                    break;
                case GroupChange.Ready ready:
                    LogReady(Name, Id.Value, ready.Generation.Value);
                    break;
                case GroupChange.Ended ended:
                    End(ended.Reason);
                    return;
            }
        }

        End("the daemon's event stream for the group has ended");
    }

    private void Follow<TState>(TState state, Action<TState, Consensus.MonotonicTime> input)
    {
        if (!_ended)
        {
            Step(state, input);
        }
    }

    private async Task AcknowledgeAsync(CancellationToken stop)
    {
        await foreach (Generation generation in _recovered.Reader.ReadAllAsync(stop).ConfigureAwait(false))
        {
            LogRecovered(Name, Id.Value, generation.Value);
            while (!await TryAcknowledgeAsync(generation, stop).ConfigureAwait(false) && !_recovered.Reader.TryPeek(out _))
            {
                await Task.Delay(AcknowledgePause, stop).ConfigureAwait(false);
            }
        }
    }

    private async Task<bool> TryAcknowledgeAsync(Generation generation, CancellationToken stop)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(AcknowledgeTimeout);
        try
        {
            await _group.AcknowledgeAsync(generation, deadline.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            // No quorum, or the daemon is away: the group waits for this acknowledgement, so it is sent until it succeeds.
            LogAcknowledgeFailed(e, Name, Id.Value, generation.Value);
            return Loss.IsLost;
        }
    }

    private async Task TickAsync(CancellationToken stop)
    {
        using PeriodicTimer timer = new(TickInterval);
        long reportedAt = Stopwatch.GetTimestamp();
        while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false))
        {
            lock (_gate)
            {
                if (_ended)
                {
                    return;
                }

                Step(this, static (host, now) =>
                {
                    host.Observer?.OnTick(now);
                    if (host._core.NextTick <= now)
                    {
                        host._core.Tick(now);
                    }
                });
                _port.Flush(now: false); // of messages whose connection ended before it was told that it had caught up
            }

            if (Stopwatch.GetElapsedTime(reportedAt) >= ReportInterval)
            {
                reportedAt = Stopwatch.GetTimestamp();
                ReportHealth();
                ReportLoad();
            }
        }
    }

    // A member whose space has ended is not hung, though it stays in the group until its users have given up their locks.
    private async Task ReportUntilLeftAsync(Task ticking)
    {
        await ticking.ConfigureAwait(false);
        while (!_outOfGroup.Task.IsCompleted)
        {
            ReportHealth();
            await _outOfGroup.Task.WaitAsync(ReportInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Needs the gate, so that a member whose gate is stuck stops reporting and its daemon records it as hung.
    private void ReportHealth()
    {
        Mastering.StalledPeers stalled;
        lock (_gate)
        {
            stalled = _ended ? Mastering.StalledPeers.None : _core.FindStalledPeers();
        }

        _group.Report(new MemberReport(stalled.Unreachable, stalled.Awaited));
    }

    [LoggerMessage(
        EventId = 4113,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: generation {Generation} stopped ({Reason})")]
    private partial void LogStopped(string space, ulong member, ulong generation, string reason);

    [LoggerMessage(
        EventId = 4114,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: generation {Generation} started with {Members} members, {Departed} departed; "
            + "recovering")]
    private partial void LogStarted(string space, ulong member, ulong generation, int members, int departed);

    [LoggerMessage(
        EventId = 4115,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: recovered generation {Generation}")]
    private partial void LogRecovered(string space, ulong member, ulong generation);

    [LoggerMessage(
        EventId = 4116,
        Level = LogLevel.Information,
        Message = "Lock space {Space}, member {Member}: all members have recovered generation {Generation}")]
    private partial void LogReady(string space, ulong member, ulong generation);

    [LoggerMessage(
        EventId = 4117,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}, member {Member}: acknowledging generation {Generation} failed; trying again")]
    private partial void LogAcknowledgeFailed(Exception exception, string space, ulong member, ulong generation);

    [LoggerMessage(
        EventId = 4119,
        Level = LogLevel.Warning,
        Message = "Lock space {Space}, member {Member}: leaving the group failed; its daemon removes it when this process exits")]
    private partial void LogLeaveFailed(Exception exception, string space, ulong member);

    [LoggerMessage(
        EventId = 4120,
        Level = LogLevel.Critical,
        Message = "Lock space {Space}, member {Member}: a background task failed; the lock space ends for this process")]
    private partial void LogLoopFailed(Exception exception, string space, ulong member);
}
