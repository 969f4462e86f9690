using System.Threading.Channels;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>
/// A member's duties to its group: it follows changes and drains, acknowledges recoveries, reports its health, and leaves. Users
/// may act on lost locks until they release them, so a member that has ended leaves only then. A loop that fails ends the member.
/// </summary>
internal sealed class GroupDuties(LockSpaceHost host, IMembershipClient membership, Action<string>? onSetAside, ILogger logger)
    : IAsyncDisposable
{
    public static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan AcknowledgeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AcknowledgePause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(30);

    private readonly Channel<Generation> _recovered =
        Channel.CreateUnbounded<Generation>(new UnboundedChannelOptions { SingleReader = true });

    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _unused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _outOfGroup = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _loops = Task.CompletedTask;
    private volatile NodeId[] _suspects = [];
    private IReadOnlyList<MemberId> _unreachable = [];
    private volatile bool _isMaintained;
    private int _disposed;

    /// <summary>The nodes that are suspect.</summary>
    public NodeId[] Suspects => _suspects;

    /// <summary>Whether this node is in maintenance.</summary>
    public bool IsMaintained => _isMaintained;

    /// <summary>Whether the member was expelled, which concerns no other lock space. Set before its end is signalled.</summary>
    public bool IsExpelled { get; private set; }

    public void Start(Func<CancellationToken, Task> timer)
    {
        Task ticking = Task.Run(() => GuardAsync(timer));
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

    public void Acknowledge(Generation recovered) => _recovered.Writer.TryWrite(recovered);

    // Needs the gate, so that a member whose gate is stuck stops reporting and its daemon records it as hung.
    public void ReportHealth()
    {
        Mastering.StalledPeers stalled;
        lock (host.Gate)
        {
            stalled = host.IsEnded ? Mastering.StalledPeers.None : host.Core.FindStalledPeers();
            _unreachable = host.Port.UnreachableAmong(
                host.IsBehind ? [.. stalled.Unreachable.Intersect(_unreachable)] : stalled.Unreachable);
            stalled = stalled with { Unreachable = _unreachable };
        }

        host.GroupMembership.Report(new MemberReport(stalled.Unreachable, stalled.Awaited));
    }

    // Under the gate, after the end.
    public void LeaveIfUnused()
    {
        if (host.LockCount == 0 && Volatile.Read(ref _disposed) == 0)
        {
            _unused.TrySetResult();
        }
    }

    /// <summary>
    /// Leaves: what is held here is lost, its holders are told, and then the group hears that nothing is held here any more.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        host.End("this member is leaving");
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
            logger.LogLeaveFailed(e, host.Name, host.Id.Value);
        }

        _stop.Dispose();
    }

    private async Task DisposeGroupAsync()
    {
        try
        {
            await host.GroupMembership.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _outOfGroup.TrySetResult();
        }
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
            logger.LogLoopFailed(e, host.Name, host.Id.Value);
            host.End($"internal error in the lock manager: {e.Message}");
        }
    }

    private async Task FollowGroupAsync(CancellationToken stop)
    {
        await foreach (GroupChange change in host.GroupMembership.Changes.ReadAllAsync(stop).ConfigureAwait(false))
        {
            switch (change)
            {
                case GroupChange.Stopped stopped:
                    logger.LogStopped(host.Name, host.Id.Value, stopped.Generation.Value, stopped.Reason);
                    lock (host.Gate)
                    {
                        host.Step((host.Core, stopped), static (s, now) =>
                        {
                            s.Core.Stop(s.stopped.Generation, s.stopped.Departed, now);
                            s.Core.NoteUnfenced(s.stopped.Unfenced);
                        });
                    }

                    break;
                case GroupChange.Started started:
                    logger.LogStarted(
                        host.Name, host.Id.Value, started.Generation.Value, started.Members.Count, started.Departed.Count);
                    lock (host.Gate)
                    {
                        host.Step((host.Core, host.Port, started), static (s, now) =>
                        {
                            s.Port.SetMembers(s.started.Members);
                            s.Core.Start(s.started.Generation, s.started.Members, s.started.Departed, s.started.Unfenced, now);
                        });
                    }

                    break;
                case GroupChange.Ready ready:
                    logger.LogReady(host.Name, host.Id.Value, ready.Generation.Value);
                    break;
                case GroupChange.Ended ended:
                    await EndAsync(ended.Reason, ended.IsSetAside, stop).ConfigureAwait(false);
                    return;
            }
        }

        host.End("the daemon's event stream for the group has ended");
    }

    private async Task EndAsync(string reason, bool isSetAside, CancellationToken stop)
    {
        if (onSetAside is not null && isSetAside)
        {
            lock (host.Gate)
            {
                host.Step(host.Core, static (core, _) => core.SetAside());
            }

            onSetAside(reason);
            await Task.Delay(HandOverTimeout, stop).ConfigureAwait(false);
        }

        // The daemons of all releases word an expulsion so.
        IsExpelled = reason.Contains("expelled: ", StringComparison.Ordinal);
        host.End(reason);
    }

    private async Task FollowNodeAsync(CancellationToken stop)
    {
        try
        {
            await foreach (MembershipSnapshot seen in membership.SnapshotsAsync(stop).ConfigureAwait(false))
            {
                _suspects = [.. seen.Nodes.Where(node => node.IsSuspect).Select(node => node.Id)];
                _isMaintained = seen.Find(seen.Self) is { IsMaintained: true };
                bool isDrained = seen.Find(seen.Self) is { IsDraining: true };
                if (isDrained != host.Leave.IsRequested)
                {
                    string what = isDrained
                        ? "asked to leave: its node is being drained"
                        : "may stay: its node is no longer being drained";
                    logger.LogDraining(host.Name, host.Id.Value, what);
                    host.Leave.Set(isDrained);
                }
            }
        }
        catch (Exception e) when (e is MembershipException or ObjectDisposedException)
        {
            // The client has ended. What follows from that is told by the group's last change.
        }
    }

    private async Task AcknowledgeAsync(CancellationToken stop)
    {
        await foreach (Generation generation in _recovered.Reader.ReadAllAsync(stop).ConfigureAwait(false))
        {
            logger.LogRecovered(host.Name, host.Id.Value, generation.Value);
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
            await host.GroupMembership.AcknowledgeAsync(generation, deadline.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            // No quorum, or the daemon is away: the group waits for this acknowledgement, so it is sent until it succeeds.
            logger.LogAcknowledgeFailed(e, host.Name, host.Id.Value, generation.Value);
            return host.Loss.IsLost;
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
            await host.GroupMembership.LeaveAsync(deadline.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            logger.LogLeaveFailed(e, host.Name, host.Id.Value);
            return e is not OperationCanceledException; // refused: the connection to the daemon is gone for good
        }
    }
}
