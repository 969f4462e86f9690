using System.Collections.Immutable;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Cluster.DotNext;

/// <summary>
/// Makes the calls into DotNext that take its lock, one at a time: the requests of peers, changes of its members, and its restart
/// with another timing. It runs on the thread that brings the work, until DotNext has to wait.
/// </summary>
internal sealed class Driver(Replica replica, Action<Exception> failed) : IAsyncDisposable
{
    private volatile EngineCluster? _cluster;
    private (TimeSpan Heartbeat, TimeSpan Min, TimeSpan Max) _timing;
    private bool _isRunning;
    private TaskCompletionSource? _stopped;

    public void Run(Errands errands)
    {
        if (errands.HasFlag(Errands.Round))
        {
            _cluster?.BeginRound();
        }

        if (errands.HasFlag(Errands.Resign))
        {
            _ = ResignAsync();
        }

        if (errands.HasFlag(Errands.Drive) && TryBegin())
        {
            _ = DriveAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task stopped;
        using (replica.Gate.Enter())
        {
            stopped = (_stopped ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            replica.EndTenure();
            replica.Log.Abandon();
            replica.Elections.StopCollecting();
            replica.Gate.Ask(Errands.Drive);
        }

        await stopped.ConfigureAwait(false);
    }

    private bool TryBegin()
    {
        using Gate.Scope scope = replica.Gate.Enter();
        bool wasRunning = _isRunning;
        _isRunning = true;
        return !wasRunning;
    }

    private async Task DriveAsync()
    {
        while (true)
        {
            try
            {
                if (!await StepAsync().ConfigureAwait(false))
                {
                    return;
                }
            }
            catch (Exception e)
            {
                failed(e);
                using (replica.Gate.Enter())
                {
                    // Nothing more is done but to stop.
                    _stopped ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                }
            }
        }
    }

    /// <returns>False when there is nothing to do.</returns>
    private ValueTask<bool> StepAsync()
    {
        TaskCompletionSource? stopped;
        RaftOptions options;
        ImmutableArray<NodeId> roster;
        RaftMessage request = default;
        bool restarts;
        using (replica.Gate.Enter())
        {
            (stopped, options, roster) = (_stopped, replica.Options, replica.WantedRoster);
            restarts = _timing != TimingOf(options);
            if (stopped is not null || restarts || !roster.AsSpan().SequenceEqual(replica.Roster.AsSpan()))
            {
                replica.Roster = [];
            }
            else if (replica.Requests.TryDequeue(out request))
            {
                request = Prepare(request);
            }
            else
            {
                _isRunning = false;
                return new(false);
            }
        }

        return stopped is not null ? StopAsync(stopped)
            : restarts ? RestartAsync(options)
            : request.Kind == RaftMessageKind.None ? SetMembersAsync(roster)
            : DecideAsync(request);
    }

    private static (TimeSpan, TimeSpan, TimeSpan) TimingOf(RaftOptions options) =>
        (options.HeartbeatInterval, options.ElectionTimeoutMin, options.ElectionTimeoutMax);

    private RaftMessage Prepare(in RaftMessage request)
    {
        replica.Elections.Candidate = request.Kind == RaftMessageKind.VoteRequest ? request.From : NodeId.None;
        return request.Kind is RaftMessageKind.AppendRequest or RaftMessageKind.Heartbeat
            ? replica.Follower.AsAppend(request)
            : request;
    }

    private async ValueTask<bool> DecideAsync(RaftMessage request)
    {
        EngineCluster cluster = _cluster!;
        bool isVote = request.Kind is RaftMessageKind.VoteRequest or RaftMessageKind.PreVoteRequest;
        bool isSnapshot = request.Kind == RaftMessageKind.SnapshotChunk;
        bool isAccepted = isVote ? await cluster.DecideVoteAsync(request).ConfigureAwait(false)
            : isSnapshot ? await cluster.DecideSnapshotAsync(request).ConfigureAwait(false)
            : await cluster.DecideAppendAsync(request).ConfigureAwait(false);
        using (replica.Gate.Enter())
        {
            if (isVote)
            {
                replica.Elections.Answer(request, isAccepted);
            }
            else if (isSnapshot)
            {
                replica.Follower.Snapshots.Decided(request, isAccepted);
            }
            else
            {
                replica.Follower.Answer(request, isAccepted);
            }
        }

        return true;
    }

    private async ValueTask<bool> SetMembersAsync(ImmutableArray<NodeId> roster)
    {
        EngineCluster cluster = _cluster!;
        await cluster.SetMembersAsync(roster).ConfigureAwait(false);
        Tenure? tenure;
        using (replica.Gate.Enter())
        {
            replica.Roster = roster;
            replica.Elections.ForgetPreVote();
            tenure = replica.Tenure;
        }

        if (tenure is not null)
        {
            _ = SettleAsync(cluster, tenure);
        }

        return true;
    }

    // A round reads the members when it begins: once one that was asked for after the change has ended, all later ones have the
    // new.
    private async Task SettleAsync(EngineCluster cluster, Tenure tenure)
    {
        try
        {
            await cluster.ForceReplicationAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is NotLeaderException or ObjectDisposedException or OperationCanceledException)
        {
            return;
        }

        using (replica.Gate.Enter())
        {
            tenure.IsRosterSettled = true;
            replica.Gate.Ask(Errands.Round);
        }
    }

    // DotNext's timing is fixed at construction. Its node holds nothing durable, so another takes its place; a leader steps down.
    private async ValueTask<bool> RestartAsync(RaftOptions options)
    {
        await EndClusterAsync().ConfigureAwait(false);
        var cluster = new EngineCluster(replica, options, failed);
        await cluster.StartAsync().ConfigureAwait(false);
        _cluster = cluster;
        _timing = TimingOf(options);
        return true;
    }

    private async ValueTask<bool> StopAsync(TaskCompletionSource stopped)
    {
        await EndClusterAsync().ConfigureAwait(false);
        stopped.TrySetResult();
        return false;
    }

    private async Task EndClusterAsync()
    {
        if (_cluster is { } cluster)
        {
            _cluster = null;
            await cluster.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task ResignAsync()
    {
        try
        {
            await (_cluster?.StepDownAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // It is being stopped, which ends its leadership too.
        }
        catch (Exception e)
        {
            failed(e);
        }
    }
}
