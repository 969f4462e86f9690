using System.Threading.Channels;
using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Keeps the <see cref="GrantRecord"/> of each lock space. It joins those in which a former lockd has left holders, has their
/// sessions restored, and releases their processes from the former members.
/// </summary>
internal sealed class GrantKeeper : IDisposable
{
    private const int MaxKnownMembers = 65_536;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LastReleaseTimeout = TimeSpan.FromSeconds(2);

    // Taken before a lock space's gate, never after.
    private readonly Lock _gate = new();
    private readonly Dictionary<string, SpaceRecord> _records = [];

    // Former members all of whose sessions were recorded.
    private readonly HashSet<MemberId> _known = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<bool> _changes =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly IMembershipClient _membership;
    private readonly SessionReplay _replay;
    private readonly RestoredSessions _restored;
    private readonly ILogger _logger;
    private Task _running = Task.CompletedTask;

    public GrantKeeper(
        IMembershipClient membership, OpenSessions sessions, ClientLimits limits, SessionReplay replay, ILogger logger)
    {
        (_membership, _replay, _logger) = (membership, replay, logger);
        _restored = new RestoredSessions(sessions, limits, replay, logger, _stop.Token);
        Dictionary<string, MemberRecord> left = replay.Files.LoadRecords();
        foreach (string space in replay.Files.SpacesWith(SpaceFile.Grants))
        {
            Open(space, new MemberId(left.GetValueOrDefault(space)?.Member ?? 0));
        }
    }

    /// <summary>Whether a lock space is yet to be joined for the holders of a former lockd.</summary>
    public bool AwaitsJoin => Array.Exists(All(), NeedsJoin);

    public void Start(ServedSpaces spaces) => _running = Task.Run(() => RunAsync(spaces));

    /// <summary>For a member that has just joined. Null if its grants can't be recorded.</summary>
    public SpaceRecord? Continue(LockSpaceHost host)
    {
        lock (_gate)
        {
            if (!host.GroupMembership.TracksHolders
                || (_records.GetValueOrDefault(host.Name) ?? Open(host.Name, newest: default)) is not { } record)
            {
                return null;
            }

            record.Host = host;
            record.Change(grants => grants.Member = host.Id);
            host.Loss.Token.Register(Wake);
            return record;
        }
    }

    /// <summary>After <see cref="Continue"/>, before any client uses the member.</summary>
    public void TakeOver(ServedSpace space)
    {
        lock (_gate)
        {
            if (space.Record is { } record)
            {
                _restored.Restore(space, record, Wake);
                Wake();
            }
        }
    }

    /// <summary>Whether a session of that former member holds nothing unless it is unplaced or open.</summary>
    public bool Knows(MemberId member)
    {
        lock (_gate)
        {
            return _known.Contains(member);
        }
    }

    /// <inheritdoc cref="GrantRecord.ProtectsUncounted"/>
    public bool ProtectsUncounted(MemberId former, HolderProcess process) =>
        Array.Exists(All(), record => record.Read(grants => grants.ProtectsUncounted(former, SpaceRecord.ToRecorded(process))));

    /// <summary>Ends the unplaced sessions that match. Afterwards any other that does is among the open sessions.</summary>
    public void EndUnplaced(Func<RecordedSession, bool> isReleased)
    {
        lock (_gate)
        {
            foreach (SpaceRecord record in _records.Values)
            {
                foreach (RecordedSession released in record.Unplaced.Where(isReleased))
                {
                    record.Change(grants => grants.End(released));
                }
            }
        }
    }

    /// <summary>After the end of all members: the restored sessions have so long to finish.</summary>
    public void StopAfter(TimeSpan timeout) => _stop.CancelAfter(timeout);

    /// <summary>After the end of all members and connections.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running, _restored.AllAsync()).ConfigureAwait(false);
        await Task.WhenAll(All().Select(record => record.Joining)).ConfigureAwait(false);
        using CancellationTokenSource deadline = new(LastReleaseTimeout);
        await Task.WhenAll(All().Select(record => ReleaseFormersAsync(record, deadline.Token))).ConfigureAwait(false);
    }

    /// <summary>After <see cref="StopAsync"/>: leaves the records to the next lockd.</summary>
    public void Dispose()
    {
        Array.ForEach(All(), DeleteIfUnused);
        Array.ForEach(All(), record => record.Close());
        _stop.Dispose();
    }

    private static bool IsServed(SpaceRecord record) => record.Host is { Loss.IsLost: false };

    private static bool HasFormers(SpaceRecord record) => record.Read(each => each.Formers.Count + each.Unplaced.Count > 0);

    private void Wake() => _changes.Writer.TryWrite(true);

    private SpaceRecord[] All()
    {
        lock (_gate)
        {
            return [.. _records.Values];
        }
    }

    private SpaceRecord? Open(string space, MemberId newest)
    {
        if (_replay.Files.OpenGrants(space) is not { } file)
        {
            return null;
        }

        GrantRecord grants = new(file, newest: newest);
        if (grants.WasDiscarded)
        {
            ReplayLog.GrantsDiscarded(_logger, space);
        }

        _known.UnionWith(grants.Unplaced.Select(each => each.Name.Member).Append(grants.Member));
        Task grace = Task.Delay(grants.Unplaced.Count > 0 ? _replay.Grace : TimeSpan.Zero, CancellationToken.None);
        return _records[space] = new SpaceRecord(space, file, grants) { Grace = grace };
    }

    private bool NeedsJoin(SpaceRecord record) =>
        record.Host is null && record.Unplaced.Any(each => !Succession.HasEndedWithNode(_membership, each.Protector.Value));

    private async Task RunAsync(ServedSpaces spaces)
    {
        while (!_stop.IsCancellationRequested)
        {
            // If such a process has an heir, the daemon ignores its release and waits for that.
            EndUnplaced(each => SpaceRecord.IdentityOf(each.Process).HasEnded());
            foreach (SpaceRecord record in All())
            {
                if (record.Joining.IsCompleted && NeedsJoin(record))
                {
                    record.Joining = JoinAsync(spaces, record);
                }

                await ReleaseFormersAsync(record, _stop.Token).ConfigureAwait(false);
                DeleteIfUnused(record);
            }

            using CancellationTokenSource pause = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            pause.CancelAfter(All().Any(each => !IsServed(each) || HasFormers(each)) ? Pause : Timeout.InfiniteTimeSpan);
            Task changed = _changes.Reader.ReadAsync(pause.Token).AsTask();
            await changed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task JoinAsync(ServedSpaces spaces, SpaceRecord record)
    {
        using SpaceUse use = await spaces.UseAsync(record.Name, _stop.Token, isReplay: true).ConfigureAwait(false);
        if (use.Refusal is { } refusal && refusal != record.Refusal)
        {
            record.Refusal = refusal;
            ReplayLog.HoldersWait(_logger, record.Name, refusal);
        }
    }

    private async Task ReleaseFormersAsync(SpaceRecord record, CancellationToken stop)
    {
        foreach (RecordedRegistration former in record.Read(grants => grants.Releasable()))
        {
            ClientProcess client = new(SpaceRecord.IdentityOf(former.Process)) { HeirStartTicks = former.Process.HeirStartTicks };
            HolderProcess holder = client.Holder with { Origin = former.Process.Origin };
            using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
            deadline.CancelAfter(HolderTickets.DaemonTimeout);
            try
            {
                await _membership.ReleaseHolderAsync(former.Member, holder, deadline.Token).ConfigureAwait(false);
                record.Change(grants => grants.Released(former));
            }
            catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
            {
                return; // It is repeated, and the daemon reports whom it waits for.
            }
        }
    }

    // An empty record still shows the next lockd that this one's sessions hold nothing.
    private void DeleteIfUnused(SpaceRecord record)
    {
        lock (_gate)
        {
            if (IsServed(record) || _replay.IsHandingOver || HasFormers(record)
                || record.Read(grants => grants.IsWhole && !grants.IsEmpty))
            {
                return;
            }

            if (_known.Count < MaxKnownMembers)
            {
                _known.Add(record.Read(grants => grants.Member));
            }

            _records.Remove(record.Name);
            _replay.Files.Delete(SpaceFile.Grants, record.Name);
            record.Close();
        }
    }
}
