using System.Threading.Channels;
using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Takes over the lock spaces that a former lockd has recorded, and has this one's recorded for the next.</summary>
internal sealed class Succession(
    IMembershipClient membership,
    LockdSettings settings,
    ServedSpaces spaces,
    SessionReplay replay,
    GrantKeeper grants,
    ILogger logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, OrphanKeeper> _keepers = [];

    // Of the lock spaces that are not joined again yet.
    private readonly Dictionary<string, MemberRecord> _left = replay.Files.LoadRecords();

    // Says that a member of this lockd has ended, and its record is among those.
    private readonly Channel<bool> _kept = Channel.CreateUnbounded<bool>();

    // No client has come back to them in time, but the daemon may still wait for a holder. The named ones are among them because
    // a start during a drain does not join those while holders are awaited.
    private readonly HashSet<string> _forgotten = spaces.Marked is [_, ..] marked ? [.. marked, .. settings.Spaces] : [];
    private volatile bool _hasForgotten = spaces.Marked.Length > 0;
    private volatile bool _isForGood;
    private volatile bool _isHandedOver;

    /// <summary>
    /// Whether a former lockd's holders may still come, to replay or to be released. A first recovery waits for them all.
    /// </summary>
    public bool AwaitsHolders => HasGuards || _hasForgotten || grants.AwaitsJoin || spaces.Any(TakesReplays);

    /// <summary>Ends when each record is final: after a hand-over, or after the end of all members.</summary>
    public Task Recorded
    {
        get
        {
            lock (_gate)
            {
                return Task.WhenAll(_keepers.Values.Select(keeper => keeper.Running));
            }
        }
    }

    // One look under the gate: a record passes between its keeper and those that are left.
    private bool HasGuards
    {
        get
        {
            lock (_gate)
            {
                return _left.Count > 0 || _keepers.Values.Any(keeper => keeper.HasGuards);
            }
        }
    }

    /// <summary>Before a join: ends when this lockd's earlier member of the lock space is done with the record.</summary>
    public Task WhenRecorded(string space)
    {
        lock (_gate)
        {
            return _keepers.GetValueOrDefault(space)?.Running ?? Task.CompletedTask;
        }
    }

    /// <summary>For a member that has just joined, before any client uses it.</summary>
    public ServedSpace TakeOver(ServedSpace space)
    {
        string name = space.Host.Name;
        SpaceReplay? terms = replay.For(space);
        lock (_gate)
        {
            if (_left.Remove(name, out MemberRecord? left) || terms is not null)
            {
                OrphanKeeper keeper = new(
                    space, terms, membership, replay.Files, () => space.IsLeftUnused || IsForGood(space.Host.Id.Value), logger);
                if (_isHandedOver)
                {
                    keeper.HandOver();
                }

                keeper.Start(left, Keep);
                _keepers[name] = keeper;
                _ = ForgetAsync(name, keeper);
            }
        }

        grants.TakeOver(space);
        return space;
    }

    /// <inheritdoc cref="Lockd.HandOverAsync"/>
    public async Task HandOverAsync()
    {
        await replay.HandOverAsync().ConfigureAwait(false);
        lock (_gate)
        {
            _isHandedOver = true;
            foreach (OrphanKeeper keeper in _keepers.Values)
            {
                keeper.HandOver();
            }
        }

        await Recorded.WaitAsync(HolderTickets.DaemonTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>No next lockd will come, unless there was a hand-over. Call it before the members are ended.</summary>
    public void EndForGood() => _isForGood = true;

    /// <summary>
    /// After the end of all members. Unless there was a hand-over, releases the guards that no next lockd needs, for so long at
    /// most.
    /// </summary>
    public async Task FinishAsync(TimeSpan timeout)
    {
        using CancellationTokenSource deadline = new(timeout);
        if (!_isHandedOver)
        {
            await ReleaseLeftAsync(deadline.Token).ConfigureAwait(false);
            await Recorded.WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ReleaseLeftAsync(deadline.Token).ConfigureAwait(false); // A member may have ended by itself just before.
        }

        lock (_gate)
        {
            foreach (OrphanKeeper keeper in _keepers.Values)
            {
                keeper.GiveUp();
            }
        }
    }

    /// <summary>Joins the lock spaces that have orphans, and forgets others to which no client returns. Never fails.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await TakeUpAsync(areInherited: true, stop).ConfigureAwait(false);
        Task rejoined = _hasForgotten ? RejoinInDrainAsync(stop) : Task.CompletedTask;
        while (!stop.IsCancellationRequested)
        {
            Task kept = _kept.Reader.ReadAsync(stop).AsTask();
            await kept.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await TakeUpAsync(areInherited: false, stop).ConfigureAwait(false);
        }

        await rejoined.ConfigureAwait(false);
    }

    private async Task ForgetAsync(string space, OrphanKeeper keeper)
    {
        await keeper.Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            if (_keepers.GetValueOrDefault(space) == keeper)
            {
                _keepers.Remove(space);
            }
        }
    }

    private void Keep(MemberRecord record)
    {
        lock (_gate)
        {
            _left[record.Space] = record;
        }

        _kept.Writer.TryWrite(true);
    }

    private bool IsForGood(ulong member) => _isForGood || HasEndedWithNode(membership, member);

    private async Task ReleaseLeftAsync(CancellationToken deadline)
    {
        while (!deadline.IsCancellationRequested && Array.Find(Left(), each => IsForGood(each.Member)) is { } left)
        {
            if (await GuardCalls.TryReleaseAsync(left.Guards, membership, deadline).ConfigureAwait(false))
            {
                NoteReleased(left, forgets: true, _isForGood ? "lockd stops for good" : "this node has been down");
            }
            else
            {
                await Task.Delay(GuardCalls.ReleasePause, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    private async Task TakeUpAsync(bool areInherited, CancellationToken stop)
    {
        Task window = RunningTime.DelayAsync(settings.ReplayWindow + settings.FarewellTimeout, TimeProvider.System, stop);
        HashSet<string> reported = [];
        while (!stop.IsCancellationRequested && Left() is { Length: > 0 } all)
        {
            foreach (MemberRecord left in all)
            {
                bool isOver = HasEndedWithNode(membership, left.Member);
                if (left.Orphans.Length > 0 && !isOver)
                {
                    using SpaceUse use = await spaces.UseAsync(left.Space, stop, isReplay: true).ConfigureAwait(false);
                    if (use.Refusal is { } refusal && reported.Add(left.Space))
                    {
                        ReplayLog.OrphansWait(logger, left.Space, refusal);
                    }
                }
                else if (await GuardCalls.TryReleaseAsync(left.Guards, membership, stop).ConfigureAwait(false))
                {
                    bool isLate = !isOver && window.IsCompletedSuccessfully;
                    if (isLate && areInherited)
                    {
                        _forgotten.Add(left.Space);
                        _hasForgotten = true;
                    }

                    NoteReleased(left, forgets: isOver || isLate, "this node has been down");
                }
            }

            await Task.Delay(Pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // During a drain the daemon admits a member only where it waits for a former one's holders, so the join is the question.
    private async Task RejoinInDrainAsync(CancellationToken stop)
    {
        try
        {
            await membership.SnapshotsAsync(stop).AnyAsync(seen => seen.Find(seen.Self) is { IsDraining: true }, stop)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
        {
            return;
        }

        foreach (string name in _forgotten)
        {
            using SpaceUse use = await spaces.UseAsync(name, stop, isReplay: true).ConfigureAwait(false);
        }

        _hasForgotten = false;
    }

    private static bool TakesReplays(ServedSpace space)
    {
        lock (space.Host.Gate)
        {
            return space.Holders.IsTracking && space.Host.Replay.TakesReplays;
        }
    }

    private MemberRecord[] Left()
    {
        lock (_gate)
        {
            return [.. _left.Values];
        }
    }

    // Not left to the join: a node that is down may get its next incarnation only when the guards are released.
    public static bool HasEndedWithNode(IMembershipClient membership, ulong member) =>
        membership.Current is var now && now.Find(now.Self) is { } node
        && (node.Incarnation.Value > member || (node.State != NodeLifeState.Up && now.Position.Index > member));

    private void NoteReleased(MemberRecord left, bool forgets, string why)
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_left.GetValueOrDefault(left.Space), left))
            {
                return; // It was joined meanwhile.
            }

            _left.Remove(left.Space);
            if (left.Orphans.Length > 0)
            {
                ReplayLog.OrphansLost(logger, left.Orphans.Length, left.Space, why);
            }

            if (forgets)
            {
                replay.Files.Delete(SpaceFile.Member, left.Space);
            }
            else
            {
                _left.Add(left.Space, left with { Guards = [] });
            }
        }
    }
}
