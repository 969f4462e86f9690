using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;

namespace Cluster.Runtime;

/// <content>How a node ends.</content>
public sealed partial class NodeRuntime
{
    private static readonly TimeSpan s_memberPatience = TimeSpan.FromSeconds(5);

    /// <summary>When only holders are left: as long as a lockd that stops for good waits for them.</summary>
    private static readonly TimeSpan s_holderPatience = TimeSpan.FromSeconds(15);

    /// <summary>Without quorum, the unit's stop timeout of 60 s is not extended.</summary>
    private static readonly TimeSpan s_patienceWithoutQuorum = TimeSpan.FromSeconds(55);

    private static readonly TimeSpan s_leavePatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_memberPause = TimeSpan.FromMilliseconds(20);

    private volatile bool _waitsForPeer;

    /// <summary>Whether the stop of one of two nodes waits for the other to return or be fenced. That lasts at most 80 s.</summary>
    public bool WaitsForPeer => _waitsForPeer;

    /// <summary>Completes when this node's farewell has taken effect, whoever handed it in. It does not join again; <see cref="StopAsync"/> does the rest.</summary>
    public Task Left => _effects.Left.Task;

    /// <summary>
    /// Stops in good order: waits up to 5 s for a join under way to be decided, waits for local processes to leave their groups
    /// or ends them (<see cref="GroupPolicy.KillAfter"/>), leaves the cluster, ends. When the join stays undecided, members
    /// remain that no exit would remove, or no majority takes the farewell within 5 s, it ends without leaving, and is fenced.
    /// One of two nodes waits longer (<see cref="ClusterNode.WaitsToLeave"/>).
    /// </summary>
    /// <param name="cancellation">Cuts the waiting short.</param>
    /// <returns>True when the node left in good order, or was stranded and holds nothing.</returns>
    public Task<bool> StopAsync(CancellationToken cancellation) => EndInOrderAsync(mayBeShutdown: false, cancellation);

    /// <inheritdoc cref="StopAsync(CancellationToken)"/>
    /// <param name="mayBeShutdown">
    /// The other nodes may be stopping too, so this one goes on voting while they need it (<see cref="ClusterNode.EndVoting"/>).
    /// </param>
    /// <param name="cancellation">Cuts the waiting short.</param>
    public async Task<bool> EndInOrderAsync(bool mayBeShutdown, CancellationToken cancellation)
    {
        Task<bool> stopping;
        lock (_gate)
        {
            stopping = _stopped as Task<bool> ?? LeaveAsync(mayBeShutdown, cancellation);
            _stopped = stopping;
        }

        bool left = await stopping.ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        return left;
    }

    /// <summary>
    /// Ends at once, as a crash would: nothing is left, the cluster declares the node down. For an orderly end call
    /// <see cref="StopAsync"/> before.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        Task disposed;
        lock (_gate)
        {
            disposed = _disposed ??= Task.Run(EndAsync);
        }

        await disposed.ConfigureAwait(false);
    }

    private async Task EndAsync()
    {
        _loop.Stop(new RuntimeStoppedException());
        _memberships.Leave(Volatile.Read(ref _failed) == 0 ? _loop.Node.RestartPointAt(BootTime.Now) : null);
        if (_loop.Node.Log is IAsyncDisposable engine)
        {
            await engine.DisposeAsync().ConfigureAwait(false);
        }

        _hangs.Dispose();
        await _watches.AllAsync().ConfigureAwait(false);
        _logThread.Stop();
        _snapshots.Halt();
        await _inspector.DisposeAsync().ConfigureAwait(false);
        await _members.DisposeAsync().ConfigureAwait(false);
        await _links.DisposeAsync().ConfigureAwait(false);
        await _fences.DisposeAsync().ConfigureAwait(false);
        await _ports.StopAsync().ConfigureAwait(false);
        await _kubelets.DisposeAsync().ConfigureAwait(false);
        await _exits.DisposeAsync().ConfigureAwait(false);
        await _holders.DisposeAsync().ConfigureAwait(false);
        await _timings.DisposeAsync().ConfigureAwait(false);
        _log.Dispose();
        _snapshots.Join();
        _metrics.Dispose();
        _completion.TrySetResult();
    }

    private async Task<bool> LeaveAsync(bool mayBeShutdown, CancellationToken cancellation)
    {
        _members.RefuseJoins();
        string undecided = "no majority decided on its join in time, and the join may still take effect";
        try
        {
            Incarnation incarnation = await EndJoiningAsync(cancellation).ConfigureAwait(false);
            undecided = "no majority committed the graceful leave in time";
            if (incarnation == Incarnation.None && !await HasLeftAsync().ConfigureAwait(false))
            {
                return true;
            }

            if (_options.HandsOver && await TryHandOverAsync(cancellation).ConfigureAwait(false))
            {
                return false;
            }

            // The leader may have stopped a moment ago.
            TimeSpan elections = await ReadAsync(
                static (node, _) => 4 * node.Settings.Timing.ElectionTimeoutMax, cancellation).ConfigureAwait(false);
            string remaining = await WaitForMembersAsync(elections, cancellation).ConfigureAwait(false);
            if (remaining.Length > 0)
            {
                if (!await AnnounceRestartForKernelAsync(incarnation, cancellation).ConfigureAwait(false))
                {
                    RuntimeLog.StopsWithoutLeaving(_logger, $"local processes are still members: {remaining}");
                }

                return false;
            }

            using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            TimeSpan limit = elections > s_leavePatience ? elections : s_leavePatience;
            patience.CancelAfter(limit);
            var leave = new NodeLeave { Node = _options.Self.Value, Incarnation = incarnation.Value, MarksStranded = mayBeShutdown };
            CommandOutcome? outcome = incarnation == Incarnation.None
                ? null
                : await CommitLeaveAsync(leave, limit, patience).ConfigureAwait(false);

            // A farewell that an operator handed in may have come first.
            if (outcome is { Accepted: false } && !await HasLeftAsync().ConfigureAwait(false))
            {
                RuntimeLog.StopsWithoutLeaving(_logger, outcome.Detail);
                return false;
            }

            RuntimeLog.Left(_logger);
            await WaitUntilSparedAsync(patience.Token).ConfigureAwait(false);
            if (mayBeShutdown && outcome is { Accepted: true })
            {
                await EndVotingAsync(cancellation).ConfigureAwait(false);
            }

            return true;
        }
        catch (OperationCanceledException) when (Left.IsCompleted)
        {
            return true;
        }
        catch (OperationCanceledException)
        {
            if (await MayStopStrandedAsync().ConfigureAwait(false))
            {
                RuntimeLog.StopsStranded(_logger);
                return true;
            }

            RuntimeLog.StopsWithoutLeaving(_logger, undecided);
            return false;
        }
        catch (RuntimeStoppedException) when (Volatile.Read(ref _isLeftBehind))
        {
            // Its farewell was committed, if perhaps nothing could be told any more.
            return true;
        }
        catch (RuntimeStoppedException e)
        {
            RuntimeLog.StopsWithoutLeaving(_logger, e.Message);
            return false;
        }
    }

    /// <summary>The time limit begins anew for as long as one of two nodes waits for the other.</summary>
    private async Task<CommandOutcome> CommitLeaveAsync(NodeLeave leave, TimeSpan limit, CancellationTokenSource patience)
    {
        Task<CommandOutcome> commit = SubmitAsync(new Command { NodeLeave = leave }, patience.Token);
        while (await Task.WhenAny(commit, Task.Delay(limit / 10, CancellationToken.None)).ConfigureAwait(false) != commit)
        {
            if (await WaitsToLeaveAsync(patience.Token).ConfigureAwait(false))
            {
                patience.CancelAfter(limit);
            }
        }

        return await commit.ConfigureAwait(false);
    }

    private async Task<bool> WaitsToLeaveAsync(CancellationToken cancellation) =>
        _waitsForPeer = await ReadAsync(static (node, now) => node.WaitsToLeave(now), cancellation).ConfigureAwait(false);

    /// <summary>Asks the core, which knows it a moment before <see cref="Left"/> tells.</summary>
    private async Task<bool> HasLeftAsync()
    {
        using var patience = new CancellationTokenSource(s_leavePatience);
        return await ReadAsync(static (node, _) => node.HasLeft, patience.Token).ConfigureAwait(false);
    }

    /// <summary>Sees to it that this node becomes a member no more. A join that others may have seen can't be taken back, so its outcome is waited for.</summary>
    /// <returns>The life that is to say farewell; none when this node is no member.</returns>
    private async Task<Incarnation> EndJoiningAsync(CancellationToken cancellation)
    {
        // Who is in a hurry waits for no majority, but for this process's own word.
        using var patience = new CancellationTokenSource(s_leavePatience);
        while (true)
        {
            (bool isDecided, Incarnation life) = await ReadAsync(static (node, _) => (node.EndJoining(), node.Incarnation), patience.Token).ConfigureAwait(false);
            if (isDecided)
            {
                return life;
            }

            await Task.Delay(s_memberPause, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A node that left for good votes until the others have taken its vote from it; without it they may lack a majority. They may not be able to do without it, so
    /// the waiting is bounded, and its end changes nothing about the farewell.
    /// </summary>
    private async Task WaitUntilSparedAsync(CancellationToken patience)
    {
        try
        {
            while (!await ReadAsync(static (node, _) => node.MayEnd, patience).ConfigureAwait(false))
            {
                await Task.Delay(s_memberPause, patience).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            RuntimeLog.EndsAsVoter(_logger);
        }
        catch (RuntimeStoppedException)
        {
            // It left, and then learnt that the others have gone on to a feature level that this build does not understand.
        }
    }

    /// <summary>Waits until no process of this node is in a group, or until more waiting would not help.</summary>
    /// <returns>The members that remain, in words; empty for none.</returns>
    private async Task<string> WaitForMembersAsync(TimeSpan minWait, CancellationToken cancellation)
    {
        MonotonicTime start = Client.BootTime.Now;
        MonotonicTime quorateAt = start;
        using var over = new CancellationTokenSource();
        Task? releases = null;
        var blockers = new StopBlockers(_holders, _ender, _members.ProcessOf);
        (MonotonicTime tickAt, string logged) = (start, "");
        _holders.DropGuards();
        _hangs.Begin();
        try
        {
            while (true)
            {
                string members = await ReadAsync((node, _) => LocalMembersOf(node), cancellation).ConfigureAwait(false);
                MonotonicTime now = Client.BootTime.Now;
                bool isTick = now >= tickAt;
                tickAt = isTick ? now + TimeSpan.FromSeconds(1) : tickAt;
                if (await ReadAsync(IsAwaitedInShutdown, cancellation).ConfigureAwait(false)
                    || (isTick && await WaitsForProcessesAsync(blockers, cancellation).ConfigureAwait(false))
                    || (isTick && await WaitsToLeaveAsync(cancellation).ConfigureAwait(false)))
                {
                    start = now;
                }

                quorateAt = IsQuorate ? now : quorateAt;
                bool isLate = now >= quorateAt + s_patienceWithoutQuorum;
                TimeSpan wait = _members.Members.Count > 0 || isLate ? s_memberPatience : s_holderPatience;
                if (members.Length == 0 || now >= start + (wait > minWait ? wait : minWait))
                {
                    return members;
                }

                releases ??= _members.TakeReleasesAsync(_options.StopSocketPath, over.Token);
                if (isTick && members != logged)
                {
                    logged = members;
                    RuntimeLog.WaitsForMembers(_logger, members);
                }

                await Task.Delay(s_memberPause, cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            await (releases ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }

    /// <summary>No exit lets a node leave that has no quorum, or whose kernel or services hold something.</summary>
    private async Task<bool> WaitsForProcessesAsync(StopBlockers blockers, CancellationToken cancellation)
    {
        (bool canLeave, List<UnprovenMember> members, TimeSpan killAfter) = await ReadAsync(
            static (node, now) => (
                now - node.Settings.Timing.Tolerance < node.LeaseDeadline && HeldByMachine(node.State, node.Incarnation) is "",
                UnprovenMember.AllOf(node.State, node.Incarnation),
                node.Settings.Groups.KillAfter),
            cancellation).ConfigureAwait(false);
        if (canLeave && blockers.IsSignalNear(killAfter))
        {
            _members.AskToLeave();
        }

        return canLeave && blockers.Tick(members, killAfter);
    }

    private static string LocalMembersOf(ClusterNode node)
    {
        List<string> members = [];
        foreach (GroupRecord group in node.State.Groups)
        {
            foreach (GroupMemberRecord record in group.Members)
            {
                if (record.Member.Incarnation == node.Incarnation)
                {
                    string holder = group.IsService ? "a service: drain the node, or stop cluster-services"
                        : group.IsKernelHeld ? "the kernel: unmount what uses it"
                        : $"process {record.ProcessId}";
                    members.Add($"member {record.Member.Id.Value} of {group.Name} ({holder})");
                }
            }

            foreach (DepartedMember departed in group.Departed.Where(each => !each.Clean && each.Member.Incarnation == node.Incarnation))
            {
                members.Add(departed.Holders.Count > 0
                    ? $"holders of member {departed.Member.Id.Value} of {group.Name}: {string.Join(", ", departed.Holders)}"
                    : $"member {departed.Member.Id.Value} of {group.Name} (process {departed.ProcessId})");
            }
        }

        return string.Join(", ", members);
    }
}
