using System.Threading.Channels;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Threading;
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
        Task ticking = GuardAsync(timer);
        _loops = Task.WhenAll(
            GuardAsync(FollowGroupAsync),
            GuardAsync(AcknowledgeAsync),
            GuardAsync(async stop =>
            {
                await LeaveWhenUnfitAsync(stop).On(Lanes.Library);
                _outOfGroup.TrySetResult();
            }),
            GuardAsync(FollowNodeAsync),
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
        await Lanes.Library.Yield();
        _stop.Cancel();
        await _loops.On(Lanes.Library);
        try
        {
            // Leaves unless that was done; after the end of an incarnation it tells the daemon that nothing acts for the old one
            // any more.
            await DisposeGroupAsync().Within(Lanes.Library, LeaveTimeout).On(Lanes.Library);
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
            await host.GroupMembership.DisposeAsync().On(Lanes.Library);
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
            await Lanes.Library.Yield();
            await loop(_stop.Token).On(Lanes.Library);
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
        ChannelReader<GroupChange> changes = host.GroupMembership.Changes;
        while (await changes.WaitToReadAsync(stop).PostedTo(Lanes.Library))
        {
            switch (changes.TryRead(out GroupChange? change) ? change : null)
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
                    await EndAsync(ended.Reason, ended.IsSetAside, stop).On(Lanes.Library);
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
            await Task.Delay(HandOverTimeout, Lanes.Library.Time, stop).On(Lanes.Library);
        }

        // The daemons of all releases word an expulsion so.
        IsExpelled = reason.Contains("expelled: ", StringComparison.Ordinal);
        host.End(reason);
    }

    private async Task FollowNodeAsync(CancellationToken stop)
    {
        try
        {
            IAsyncEnumerator<MembershipSnapshot> snapshots = membership.SnapshotsAsync(stop).GetAsyncEnumerator(stop);
            await using var disposal = snapshots.ConfigureAwait(false);
            while (await snapshots.MoveNextAsync().PostedTo(Lanes.Library))
            {
                MembershipSnapshot seen = snapshots.Current;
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
        ChannelReader<Generation> recovered = _recovered.Reader;
        while (await recovered.WaitToReadAsync(stop).PostedTo(Lanes.Library) && recovered.TryRead(out Generation generation))
        {
            logger.LogRecovered(host.Name, host.Id.Value, generation.Value);
            while (!await TryAcknowledgeAsync(generation, stop).On(Lanes.Library) && !_recovered.Reader.TryPeek(out _))
            {
                await Task.Delay(AcknowledgePause, Lanes.Library.Time, stop).On(Lanes.Library);
            }
        }
    }

    private async Task<bool> TryAcknowledgeAsync(Generation generation, CancellationToken stop)
    {
        using CancellationTokenSource timeout = new(AcknowledgeTimeout, Lanes.Library.Time);
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            await host.GroupMembership.AcknowledgeAsync(generation, deadline.Token).On(Lanes.Library);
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
        await ticking.On(Lanes.Library);
        while (!_outOfGroup.Task.IsCompleted)
        {
            ReportHealth();
            await _outOfGroup.Task.Within(Lanes.Library, ReportInterval).EndOn(Lanes.Library);
        }
    }

    /// <summary>The others wait for a member that can be one no more: it leaves without its user's help.</summary>
    private async Task LeaveWhenUnfitAsync(CancellationToken stop)
    {
        await _unused.Task.Within(Lanes.Library, null, stop).On(Lanes.Library);
        while (!await TryLeaveAsync(stop).On(Lanes.Library))
        {
            await Task.Delay(AcknowledgePause, Lanes.Library.Time, stop).On(Lanes.Library);
        }
    }

    private async Task<bool> TryLeaveAsync(CancellationToken stop)
    {
        using CancellationTokenSource timeout = new(LeaveTimeout, Lanes.Library.Time);
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            await host.GroupMembership.LeaveAsync(deadline.Token).On(Lanes.Library);
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            logger.LogLeaveFailed(e, host.Name, host.Id.Value);
            return e is not OperationCanceledException; // refused: the connection to the daemon is gone for good
        }
    }
}
