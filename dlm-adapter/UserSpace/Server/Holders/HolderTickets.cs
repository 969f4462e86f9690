using Cluster.Client;
using Cluster.Client.Processes;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Keeps the daemon's set of holders for one member. A process is in the set while any of its sessions has a ticket, and a
/// session requests locks only with a ticket whose registration succeeded. The daemon carries out requests in the order of the
/// calls, and all calls are made under one lock, so a release never overtakes the registration that follows it.
/// </summary>
/// <param name="membership">The connection to the daemon.</param>
/// <param name="group">The member.</param>
/// <param name="logger">Where to log.</param>
/// <param name="ended">Signalled when the member has ended.</param>
internal sealed class HolderTickets(
    IMembershipClient membership, IGroupMembership group, ILogger logger, CancellationToken ended)
{
    /// <summary>How long the daemon may take to answer.</summary>
    public static readonly TimeSpan DaemonTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan EndDelay = TimeSpan.FromMilliseconds(200);
    private static readonly Task<string?> NoProblem = Task.FromResult<string?>(null);

    private readonly Lock _gate = new();
    private readonly Dictionary<HolderProcess, Entry> _entries = [];

    /// <summary>Identifies this member to clients, also across clusters; 0 if the daemon does not track holders.</summary>
    public ulong Scope { get; } = group.TracksHolders ? (ulong)Random.Shared.NextInt64(1, long.MaxValue) : 0;

    public bool IsTracking => Scope != 0;

    /// <summary>Lists the registrations for the next lockd; null: none does.</summary>
    public SpaceRecord? Record { get; init; }

    /// <summary>Null: an idle process is released.</summary>
    public IdleMarks? Marks { get; init; }

    /// <summary>Registers the process, unless it is registered. Return the ticket only after its registration.</summary>
    /// <param name="process">The process.</param>
    /// <param name="isRecorded">All its locks are recorded, so the next lockd may release it when it has restored them.</param>
    public HolderTicket Take(HolderProcess process, bool isRecorded = false)
    {
        if (!IsTracking)
        {
            return new HolderTicket(process, NoProblem);
        }

        lock (_gate)
        {
            if (!_entries.TryGetValue(process, out Entry? entry))
            {
                _entries.Add(process, entry = new Entry());
            }

            if (isRecorded && entry.Slot == 0)
            {
                entry.Slot = Record?.AddRegistration(group.Id, process) ?? 0;
            }

            if (entry.Tickets++ == 0 || entry.Registration is { IsCompleted: true, Result: not null })
            {
                DropMark(entry);
                entry.Registration = RegisterAsync(process, entry.Release);
                entry.Release = NoProblem;
            }

            UpdateMark(entry);
            return new HolderTicket(process, entry.Registration);
        }
    }

    /// <summary>The ticket's session holds nothing and requests nothing. To be repeated while that lasts.</summary>
    /// <returns>False: the daemon could not tell that after this member's end, so the ticket must be returned.</returns>
    public bool TryKeepIdle(HolderTicket ticket)
    {
        lock (_gate)
        {
            if (Marks is null || group is not IIdleMarking daemon || ticket.Registration.Result is not null
                || ticket.Process is not { HeirStartTicks: 0, Linger.Ticks: 0, Origin.Value: 0 }
                || !_entries.TryGetValue(ticket.Process, out Entry? entry) || (entry.Mark ??= Marks.TryAdd()) is not { } mark)
            {
                return false;
            }

            SetIdle(entry, ticket, isIdle: true);
            if (entry.Idle == entry.Tickets)
            {
                entry.Marking ??= MarkAsync(daemon, ticket.Process, mark);
            }

            return entry.Marking is not { IsCompleted: true, Result: false };
        }
    }

    /// <summary>Before the ticket's session requests a lock: from now on the daemon would wait for its process (S3).</summary>
    public void Wake(HolderTicket ticket)
    {
        if (ticket.IsIdle)
        {
            lock (_gate)
            {
                SetIdle(_entries[ticket.Process], ticket, isIdle: false);
            }
        }
    }

    /// <summary>The ticket's session has ended but still holds locks: the daemon starts the holder timeout.</summary>
    public void Evict(HolderTicket ticket)
    {
        lock (_gate)
        {
            if (_entries.TryGetValue(ticket.Process, out Entry? entry) && entry.Evicted.Add(ticket))
            {
                _ = CallAsync("evict", ticket.Process, group.EvictHolderAsync, CancellationToken.None);
            }
        }
    }

    /// <summary>The ticket's session holds nothing and requests nothing. The last ticket releases the process.</summary>
    public void Return(HolderTicket ticket)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(ticket.Process, out Entry? entry))
            {
                return;
            }

            entry.Tickets--;
            SetIdle(entry, ticket, isIdle: false);
            if (entry.Tickets == 0)
            {
                // Also after a failed registration: the daemon may have carried it out without answering in time.
                entry.Release = ReleaseAsync(ticket.Process, entry);
                entry.Evicted.Clear();
            }
            else if (entry.Evicted.Remove(ticket) && entry.Evicted.Count == 0 && !ended.IsCancellationRequested)
            {
                // The process has reacted, and its other sessions are in order. Registering again stops the holder timeout.
                _ = CallAsync("register", ticket.Process, group.AddHolderAsync, CancellationToken.None);
            }
        }
    }

    /// <summary>Null once no release of the process is outstanding; else why the daemon has not confirmed it.</summary>
    public Task<string?> WhenSettled(HolderProcess process)
    {
        lock (_gate)
        {
            return _entries.GetValueOrDefault(process)?.Release ?? NoProblem;
        }
    }

    /// <summary>Repeats the releases that failed, and forgets those that succeeded.</summary>
    /// <returns>Ends when no release is in flight.</returns>
    public Task RetryReleases()
    {
        lock (_gate)
        {
            List<Task> inFlight = [];
            foreach ((HolderProcess process, Entry entry) in _entries.Where(each => each.Value.Tickets == 0).ToArray())
            {
                if (entry.Release is { IsCompleted: true, Result: null })
                {
                    _entries.Remove(process);
                    continue;
                }

                entry.Release = entry.Release.IsCompleted ? ReleaseAsync(process, entry) : entry.Release;
                inFlight.Add(entry.Release);
            }

            return Task.WhenAll(inFlight);
        }
    }

    private void SetIdle(Entry entry, HolderTicket ticket, bool isIdle)
    {
        entry.Idle += (isIdle ? 1 : 0) - (ticket.IsIdle ? 1 : 0);
        ticket.IsIdle = isIdle;
        UpdateMark(entry);
    }

    // It is also set without any ticket, in case the release never arrives.
    private void UpdateMark(Entry entry)
    {
        if (entry.Mark is { } mark)
        {
            Marks!.Set(mark, entry.Idle == entry.Tickets);
        }
    }

    private void DropMark(Entry entry)
    {
        if (entry.Mark is { } mark)
        {
            Marks!.Remove(mark);
            (entry.Mark, entry.Marking) = (null, null);
        }
    }

    private async Task<bool> MarkAsync(IIdleMarking daemon, HolderProcess process, IdleMark mark)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(ended);
        deadline.CancelAfter(DaemonTimeout);
        Task call = daemon.MarkIdleAsync(process, mark, deadline.Token);
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return call.IsCompletedSuccessfully;
    }

    private async Task<string?> RegisterAsync(HolderProcess process, Task release)
    {
        // A release without an answer is sent again on a new connection, where it would undo this registration.
        await release.ConfigureAwait(false);
        string? problem = await CallAsync("register", process, group.AddHolderAsync, ended).ConfigureAwait(false);
        if (problem is not null)
        {
            // The usual cause is the end of the member, which arrives by another path. Clients should see that instead.
            await Task.Delay(EndDelay, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return problem;
    }

    private async Task<string?> ReleaseAsync(HolderProcess process, Entry entry)
    {
        string? problem = await CallAsync(
            "release", process, (holder, token) => membership.ReleaseHolderAsync(group.Id, holder, token), CancellationToken.None)
            .ConfigureAwait(false);
        lock (_gate)
        {
            if (problem is null && entry.Tickets == 0)
            {
                Record?.Erase(entry.Slot);
                entry.Slot = 0;
                DropMark(entry);
            }
        }

        return problem;
    }

    private async Task<string?> CallAsync(
        string verb, HolderProcess process, Func<HolderProcess, CancellationToken, Task> call, CancellationToken cancellation)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(DaemonTimeout);
        try
        {
            await call(process, deadline.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e)
        {
            string problem = e is OperationCanceledException ? "clusterd did not answer; check that it runs" : e.Message;
            if (!cancellation.IsCancellationRequested)
            {
                Log.HolderCallFailed(logger, verb, process.Id, group.Group, problem);
            }

            return problem;
        }
    }

    private sealed class Entry
    {
        public int Tickets { get; set; }

        /// <summary>How many of the tickets are idle.</summary>
        public int Idle { get; set; }

        public IdleMark? Mark { get; set; }

        /// <summary>Whether the daemon has accepted the mark; null before it is asked.</summary>
        public Task<bool>? Marking { get; set; }

        public int Slot { get; set; }

        public HashSet<HolderTicket> Evicted { get; } = [];

        public Task<string?> Registration { get; set; } = NoProblem;

        public Task<string?> Release { get; set; } = NoProblem;
    }
}
