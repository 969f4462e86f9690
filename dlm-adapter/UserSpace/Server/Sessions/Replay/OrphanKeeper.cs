using System.Threading.Channels;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Does for one member's orphans what a client does for its locks: it is their holder, has a record of them, and releases the
/// former member only when they are restored and it is registered for this one. The record names a guard from before its
/// registration until after its release, so the next lockd finds every guard, whenever this one is killed. A record that lags
/// may bring back an orphan that was given up; it yields to any later grant. The end of the member leaves the record and the
/// guards as they are, unless it is for good.
/// </summary>
/// <param name="space">The member.</param>
/// <param name="terms">Null where nothing is replayed; then it only releases former guards.</param>
/// <param name="membership">The connection to the daemon.</param>
/// <param name="files">Where the record is.</param>
/// <param name="isForGood">Whether no later member will restore the orphans.</param>
/// <param name="logger">Where to log.</param>
internal sealed class OrphanKeeper(
    ServedSpace space, SpaceReplay? terms, IMembershipClient membership, ReplayFiles files, Func<bool> isForGood, ILogger logger)
{
    // Gathers changes: the record is written as a whole.
    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastReleaseTime = TimeSpan.FromSeconds(30);

    private readonly Channel<bool> _changes =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly OrphanGuard _own =
        new(space.Host.Id.Value, Environment.ProcessId, ProcessIdentity.Of(Environment.ProcessId)?.StartTicks ?? 0);

    private OrphanGuard[] _formers = [];
    private volatile MemberRecord? _last;
    private HolderTicket? _ticket;
    private bool _mayBeRegistered;
    private volatile bool _isHandedOver;
    private volatile bool _isGivenUp;

    /// <summary>Ends after <see cref="HandOver"/>, or after the end of the member.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>Whether it answers for a guard that is not known to be released.</summary>
    public bool HasGuards => !Running.IsCompleted && _last is { Guards.Length: > 0 };

    private LockSpaceHost Host => space.Host;

    /// <summary>Restores what the former lockd has left, and starts to run.</summary>
    /// <param name="left">Its record, if any.</param>
    /// <param name="keep">Takes the last record if the member ends and its guards stay.</param>
    public void Start(MemberRecord? left, Action<MemberRecord> keep)
    {
        _last = left;
        _formers = left?.Guards ?? [];
        lock (Host.Gate)
        {
            Host.Users.Orphans.Changed = Wake;
            terms?.BarChanged = Wake;
            if (left is { Orphans.Length: > 0 })
            {
                Restore(left);
            }
        }

        Running = Task.Run(() => RunAsync(keep));
    }

    /// <summary>Leaves the record and the guard to the next lockd.</summary>
    public void HandOver()
    {
        _isHandedOver = true;
        Wake();
    }

    /// <summary>Stops repeating the last release; the record stays for the next lockd.</summary>
    public void GiveUp() => _isGivenUp = true;

    private void Wake() => _changes.Writer.TryWrite(true);

    private void Restore(MemberRecord left)
    {
        string? refusal = terms is null ? "this lockd does not resume sessions in that lock space"
            : !Host.Replay.TakesReplays ? "the lock space has recovered without them"
            : terms.RefusalOf(left.Member);
        if (refusal is not null)
        {
            ReplayLog.OrphansLost(logger, left.Orphans.Length, Host.Name, refusal);
            return;
        }

        Array.ForEach(left.Orphans, orphan => Host.Replay.RestoreOrphan(orphan, new MemberId(left.Member)));
        ReplayLog.OrphansRestored(logger, left.Orphans.Length, Host.Name);
    }

    private async Task RunAsync(Action<MemberRecord> keep)
    {
        using CancellationTokenRegistration ending = Host.Loss.Token.Register(Wake);
        while (!Host.Loss.IsLost)
        {
            bool isLast = _isHandedOver;
            OrphanGrant[]? orphans = terms is { IsBarred: false } ? Host.Replay.GetOrphanGrants() : [];
            if (orphans is null)
            {
                break;
            }

            bool isRecorded = await RecordAsync(orphans).ConfigureAwait(false);
            if (isLast)
            {
                if (_ticket is not null)
                {
                    ReplayLog.OrphansHandedOver(logger, orphans.Length, Host.Name, _own.Process);
                }

                return;
            }

            await Task.Delay(isRecorded ? WritePause : RetryPause, Host.Loss.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (isRecorded)
            {
                await _changes.Reader.ReadAsync().ConfigureAwait(false);
            }
        }

        if (Host.Replay.IsReplayRejected)
        {
            terms?.SetBarred(true); // Else the next lockd would take the same locks, and end for the same reason.
        }

        if (_last is { Guards: [.., var newest] } && !isForGood())
        {
            if (terms is { IsBarred: false } && Host.Replay.OrphansAtEnd is [_, ..] newer)
            {
                Save(newer); // The record may lag, and the guard stands for them too.
            }

            ReplayLog.OrphansHandedOver(logger, _last.Orphans.Length, Host.Name, newest.Process);
            keep(_last);
            return;
        }

        // There may be no next lockd to release the guards.
        long giveUpAtMs = Environment.TickCount64 + (long)LastReleaseTime.TotalMilliseconds;
        while (!_isHandedOver && !_isGivenUp && Environment.TickCount64 < giveUpAtMs)
        {
            if (await RecordAsync([]).ConfigureAwait(false))
            {
                files.Delete(SpaceFile.Member, Host.Name);
                return;
            }

            await Task.Delay(GuardCalls.ReleasePause).ConfigureAwait(false);
            _ = space.Holders.RetryReleases();
        }
    }

    // False: it must be repeated.
    private async Task<bool> RecordAsync(OrphanGrant[] orphans)
    {
        bool needsGuard = orphans.Length > 0;
        _mayBeRegistered |= needsGuard;
        if (!Save(orphans) && needsGuard)
        {
            return false;
        }

        if (needsGuard && _ticket is null)
        {
            _ticket = space.Holders.Take(_own.ToHolder());
            if (await _ticket.Registration.ConfigureAwait(false) is not null)
            {
                ReturnTicket();
                return false;
            }
        }

        bool dropsOwn = _mayBeRegistered && !needsGuard;
        if (dropsOwn)
        {
            ReturnTicket();
        }
        else if (_formers.Length == 0)
        {
            return true;
        }

        if (!await GuardCalls.TryReleaseAsync(_formers, membership, CancellationToken.None).ConfigureAwait(false)
            || await space.Holders.WhenSettled(_own.ToHolder()).ConfigureAwait(false) is not null)
        {
            return false;
        }

        (_formers, _mayBeRegistered) = ([], needsGuard);
        Save(orphans);
        return true;
    }

    private void ReturnTicket()
    {
        if (_ticket is { } ticket)
        {
            space.Holders.Return(ticket);
            _ticket = null;
        }
    }

    private bool Save(OrphanGrant[] orphans)
    {
        _last = new MemberRecord(Host.Name, _own.Member, _mayBeRegistered ? [.. _formers, _own] : _formers, orphans);
        return files.TrySave(_last);
    }
}
