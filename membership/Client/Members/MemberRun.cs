using System.Threading.Channels;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Client;

/// <summary>
/// One membership of a <see cref="MemberLoop"/>. One loop makes all calls, acknowledges and leaves, so neither of the last two
/// can overtake a call. The tasks beside it only tell it what has happened, and report its health.
/// </summary>
internal sealed class MemberRun(
    IMembershipClient cluster, IGroupMembership group, IMember member, GroupJoinOptions options, MemberLoop loop) : IDisposable
{
    public const string Stopped = "it was asked to stop";

    private const long NoStep = long.MinValue;

    private static readonly TimeSpan s_reportInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_leasePause = TimeSpan.FromMilliseconds(20);

    private readonly Channel<GroupChange> _changes = Channel.CreateUnbounded<GroupChange>();
    private readonly CancellationTokenSource _ended = new();
    private readonly List<GroupMember> _departed = [];
    private GroupChange.Started? _toRecover;
    private MemberView? _view;
    private bool _isReady;
    private long _stepBegan = NoStep;

    public static bool IsDrained(MembershipSnapshot seen) => seen.Find(seen.Self) is { IsDraining: true };

    public async Task<string> RunAsync(CancellationToken stop)
    {
        using CancellationTokenSource over = new();
        using CancellationTokenRegistration stopping = stop.Register(() => Leave(Stopped));
        Task beside = Task.WhenAll(FollowGroupAsync(over.Token), FollowNodeAsync(over.Token), ReportAsync(over.Token));
        try
        {
            return await ServeAsync().ConfigureAwait(false);
        }
        finally
        {
            await group.DisposeAsync().ConfigureAwait(false);
            await over.CancelAsync().ConfigureAwait(false);
            await beside.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => _ended.Dispose();

    private async Task<string> ServeAsync()
    {
        for (TimeSpan pause = TimeSpan.Zero; ;)
        {
            await WaitForChangeAsync(pause).ConfigureAwait(false);
            if (TakeChanges() is { } reason)
            {
                return reason;
            }

            try
            {
                pause = _toRecover is null && !_isReady ? Timeout.InfiniteTimeSpan
                    : !cluster.Lease.IsHeld ? s_leasePause
                    : _toRecover is { } started ? await RecoverAsync(started).ConfigureAwait(false)
                    : await WorkAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_ended.IsCancellationRequested)
            {
                pause = TimeSpan.Zero;
            }
        }
    }

    /// <returns>Why the membership is over; null if it is not.</returns>
    private string? TakeChanges()
    {
        while (_changes.Reader.TryRead(out GroupChange? change))
        {
            (_toRecover, _isReady) = (change as GroupChange.Started, change is GroupChange.Ready);
            if (change is GroupChange.Ended ended)
            {
                return ended.Reason;
            }

            // Below feature level 14 the cluster names each only once, perhaps in a generation that is skipped here.
            _departed.AddRange([.. _toRecover?.Departed.ExceptBy(_departed.Select(each => each.Id), each => each.Id) ?? []]);
            if (_isReady)
            {
                _departed.Clear();
            }
        }

        return null;
    }

    private async Task<TimeSpan> RecoverAsync(GroupChange.Started started)
    {
        GroupMember[] byAge = [.. started.Members.OrderBy(each => each.Id.Value)];
        GroupMember self = byAge.Single(each => each.Id == group.Id);
        _view = new MemberView(started.Generation, self, byAge, [.. _departed], cluster.Lease);
        await member.RecoverAsync(_view, _ended.Token).ConfigureAwait(false);
        _toRecover = null;

        // Not awaited, for without a daemon that would delay a stop. It is refused only when the membership is over.
        _ = AcknowledgeAsync(started.Generation);
        return Timeout.InfiniteTimeSpan;
    }

    private async Task AcknowledgeAsync(Generation generation) =>
        await group.AcknowledgeAsync(generation, _ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<TimeSpan> WorkAsync()
    {
        Volatile.Write(ref _stepBegan, loop.Time.GetTimestamp());
        try
        {
            return await member.WorkAsync(_view!, _ended.Token).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _stepBegan, NoStep);
        }
    }

    private async Task WaitForChangeAsync(TimeSpan limit)
    {
        if (limit == TimeSpan.Zero)
        {
            // Steps that never wait must not keep the caller's thread, or starve the reports.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            return;
        }

        using CancellationTokenSource due = new(limit, loop.Time);
        Task arrival = _changes.Reader.WaitToReadAsync(due.Token).AsTask();
        await arrival.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task FollowGroupAsync(CancellationToken over)
    {
        try
        {
            await foreach (GroupChange change in group.Changes.ReadAllAsync(over).ConfigureAwait(false))
            {
                _changes.Writer.TryWrite(change);
            }
        }
        finally
        {
            // Usually the group has given its own reason by now.
            await EndAsync("the connection to the daemon was closed").ConfigureAwait(false);
        }
    }

    private async Task FollowNodeAsync(CancellationToken over)
    {
        if (await cluster.SnapshotsAsync(over).AnyAsync(IsDrained, over).ConfigureAwait(false))
        {
            Leave("its node is being drained");
        }
    }

    private async Task ReportAsync(CancellationToken over)
    {
        using PeriodicTimer timer = new(s_reportInterval, loop.Time);
        do
        {
            long began = Volatile.Read(ref _stepBegan);
            if (began == NoStep || loop.Time.GetElapsedTime(began) <= loop.StepTimeout)
            {
                group.Report(new MemberReport([], []));
            }

            if (options.RequiredEvidence == Evidence.LeaseExpired && cluster.Lease.IsOverdue)
            {
                await EndAsync("its lease is overdue, so the group may have gone on without it").ConfigureAwait(false);
            }
        }
        while (await timer.WaitForNextTickAsync(over).ConfigureAwait(false));
    }

    /// <summary>The call that runs may finish.</summary>
    private void Leave(string reason) => _changes.Writer.TryWrite(new GroupChange.Ended(reason));

    private Task EndAsync(string reason)
    {
        Leave(reason);
        return _ended.CancelAsync();
    }
}
