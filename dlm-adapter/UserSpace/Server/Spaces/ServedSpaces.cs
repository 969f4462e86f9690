using System.Collections;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The lock spaces of one lockd: those that the operator has named and those that clients use. After a restart the first
/// client that returns to a lock space has it joined again, and until then the daemon waits for the holders in it.
/// </summary>
/// <param name="settings">Which lock spaces may be served, and how many.</param>
/// <param name="membership">The connection to the daemon.</param>
/// <param name="join">Joins a lock space.</param>
/// <param name="end">Called with the reason when lockd can't go on.</param>
/// <param name="shares">Refuses a user that has reached its share.</param>
/// <param name="logger">Where to log.</param>
/// <param name="stop">Signalled when lockd stops: nothing is joined or left after that.</param>
internal sealed class ServedSpaces(
    LockdSettings settings,
    IMembershipClient membership,
    Func<string, CancellationToken, Task<ServedSpace>> join,
    Action<string> end,
    ShareRefusals shares,
    ILogger logger,
    CancellationToken stop) : IReadOnlyCollection<ServedSpace>
{
    /// <summary>The upper bound of <c>--max-spaces</c>.</summary>
    public const int MaxJoined = 1024;

    // Clients create no group while the cluster lists so many.
    private const int MaxGroups = 4096;

    // Each join that ends at once has stopped the other members twice, so it is not repeated sooner.
    private const long RejoinAfterMs = 5000;

    // For the last releases, with their value blocks, to reach the masters.
    private const long LeaveCordonedAfterMs = 50;

    // Shorter than a client's default connect timeout, so that the client gets the reason.
    private static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);

    // Taken before a lock space's gate, never after.
    private readonly Lock _gate = new();
    private readonly Dictionary<string, SpaceEntry> _entries = [];
    private readonly Dictionary<string, Task> _leaving = [];
    private readonly UserShare _share = new(settings.MaxSpaces, settings.UserSharePercent);
    private readonly SpaceMarks _marks = new(settings.ClientSocket, logger);

    // The named lock spaces that this lockd has left, expelled or cordoned. They are joined again without a client.
    private readonly HashSet<string> _leftNamed = [];
    private volatile ServedSpace[] _joined = [];
    private long _rejoinAtMs;

    /// <summary>Those that are joined at this moment; the array never changes.</summary>
    public ServedSpace[] Joined => _joined;

    /// <summary>Those that this or a former lockd has joined on first use, and not left.</summary>
    public string[] Marked => _marks.All();

    public int Count => _joined.Length;

    /// <summary>Stays true until every lock space has seen the end of a drain.</summary>
    public bool IsDraining =>
        (membership.Current is var seen && seen.Find(seen.Self) is { IsDraining: true })
        || Array.Exists(_joined, space => space.Host.Leave.IsRequested);

    public ServedSpace? Find(string name) => Array.Find(_joined, space => space.Host.Name == name);

    public LockSpaceRules SettingsOf(string name) => LockSpaceRules.Of(settings, name);

    /// <summary>Null, or why a client may not use a lock space.</summary>
    public string? RefusalOf(ClientAccount account, string name) => SpaceAccess.Allows(settings, name, account)
        ? null
        : $"{account.Describe()} may not use lock space '{name}'; add it to allow= in lockd's --per-space";

    public IEnumerator<ServedSpace> GetEnumerator() => _joined.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Joins the lock spaces that the operator has named.</summary>
    /// <exception cref="MembershipException">The daemon refused a join.</exception>
    public async Task JoinNamedAsync(CancellationToken cancellation)
    {
        foreach (string name in settings.Spaces)
        {
            SpaceEntry entry;
            lock (_gate)
            {
                entry = _entries.GetValueOrDefault(name) ?? Add(name);
            }

            await entry.Joining.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>A lock space for a client, which is joined if need be.</summary>
    /// <param name="name">As the client sent it.</param>
    /// <param name="cancellation">Gives up waiting, which is a refusal; the join goes on.</param>
    /// <param name="isReplay">The client claims locks of a former lockd. If that was a member, no limit keeps it out.</param>
    /// <param name="user">The client's; null if lockd itself asks.</param>
    public async Task<SpaceUse> UseAsync(
        string name, CancellationToken cancellation, bool isReplay = false, ClientUser? user = null)
    {
        SpaceEntry? entry;
        lock (_gate)
        {
            entry = _entries.GetValueOrDefault(name);
            if (user is not null && !isReplay && entry is not { HasSessions: true } && !settings.Spaces.Contains(name)
                && ReachedShare(user) is { } share && entry is not { IsUnused: false })
            {
                return new SpaceUse(
                    shares.Refuse(user, "lock spaces", share, "--max-spaces", () => ReachedShare(user) is not null));
            }

            if (entry is null)
            {
                if (RefuseToJoin(name, isReplay) is { } refused)
                {
                    return refused;
                }

                entry = Add(name);
            }

            entry.BeginUse(user);
        }

        Task joining = entry.Joining;
        await joining.WaitAsync(ClientTimeout, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (entry.Joining.IsCompletedSuccessfully)
        {
            return new SpaceUse(entry, user);
        }

        entry.EndUse(user);
        return entry.Joining.Exception?.InnerException is { } failure
            ? new SpaceUse($"lockd can't join lock space '{name}': {failure.Message}")
            : new SpaceUse(
                $"lockd has not joined lock space '{name}' yet; try again, and see 'clusterctl status' if this lasts",
                mayRetry: true);
    }

    /// <summary>Leaves unused lock spaces until lockd stops, then waits for joins and leaves. Never fails.</summary>
    public async Task RunAsync()
    {
        TimeSpan interval = settings.LeaveAfter < SweepInterval ? settings.LeaveAfter : SweepInterval;
        Task cordons = CordonSweeps.RunAsync(membership, Sweep, stop);
        while (!stop.IsCancellationRequested)
        {
            Sweep();
            _marks.DropForgotten(membership.Current);
            await Task.Delay(interval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await cordons.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Task[] pending;
        lock (_gate)
        {
            pending = [.. _entries.Values.Select(entry => entry.Joining), .. _leaving.Values];
        }

        await Task.WhenAll(pending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private SpaceUse? RefuseToJoin(string name, bool isReplay)
    {
        if (stop.IsCancellationRequested)
        {
            return new SpaceUse("lockd is shutting down", mayRetry: true);
        }

        if (settings.Spaces.Contains(name))
        {
            return null;
        }

        if (!SpaceNames.IsValid(name))
        {
            return new SpaceUse($"this lockd does not serve a lock space of that name: use {SpaceNames.Rule}");
        }

        if (settings.MaxSpaces == 0 || !settings.AllowedSpaces.Any(pattern => SpaceNames.Matches(pattern, name)))
        {
            return new SpaceUse($"this lockd does not serve lock space '{name}'; see --space, --allow-space and --max-spaces");
        }

        return isReplay && _marks.Has(name) && membership.Current.Find(name) is not null ? null
            : IsDraining ? new SpaceUse(Departure.Reason)
            : membership.Current is { Groups.Count: >= MaxGroups } cluster && cluster.Find(name) is null
            ? new SpaceUse($"lock space '{name}' is not created: the cluster has {MaxGroups} groups; lower --leave-after")
            : TryMakeRoom() ? null
            : new SpaceUse(
                $"lock space '{name}' is not joined: {settings.MaxSpaces} others are in use at this lockd; raise --max-spaces");
    }

    // Unused lock spaces count against nobody, since they make room. Finding them takes their gates, so that comes last.
    private long? ReachedShare(ClientUser user)
    {
        lock (_gate)
        {
            return Among(entry => entry.IsOnDemand) is null ? null : Among(entry => entry.IsOnDemand && !entry.IsUnused);
        }

        long? Among(Func<SpaceEntry, bool> counts)
        {
            SpaceEntry[] all = [.. _entries.Values.Where(counts)];
            int own = all.Count(entry => entry.User == user);
            return _share.IsReached(own, all.Length) ? _share.Of(own, all.Length) : null;
        }
    }

    private bool TryMakeRoom()
    {
        SpaceEntry[] onDemand = [.. _entries.Values.Where(entry => entry.IsOnDemand)];
        if (onDemand.Length < settings.MaxSpaces)
        {
            return true;
        }

        if (onDemand.Where(entry => entry.IsUnused).MinBy(entry => (IsUnsettled(entry), entry.UsedAtMs)) is not { } oldest)
        {
            return false;
        }

        Leave(oldest, "another needs its place");
        return true;
    }

    private SpaceEntry Add(string name)
    {
        SpaceEntry entry = new(name, isOnDemand: !settings.Spaces.Contains(name));
        Task left = _leaving.GetValueOrDefault(name, Task.CompletedTask);
        entry.Joining = Task.Run(() => JoinAsync(entry, left), CancellationToken.None);
        _entries.Add(name, entry);
        return entry;
    }

    private async Task<ServedSpace> JoinAsync(SpaceEntry entry, Task left)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(entry.IsOnDemand ? JoinTimeout : Timeout.InfiniteTimeSpan);
        ServedSpace space;
        try
        {
            await left.WaitAsync(deadline.Token).ConfigureAwait(false);
            space = await join(entry.Name, deadline.Token).ConfigureAwait(false);
        }
        catch
        {
            lock (_gate)
            {
                _entries.Remove(entry.Name);
            }

            throw;
        }

        if (entry.IsOnDemand)
        {
            _marks.Set(entry.Name, isJoined: true);
        }

        lock (_gate)
        {
            _joined = [.. _joined, space];
            SpareThreads.Allow(_joined.Length);
        }

        entry.Watch = space.Host.Loss.Token.Register(() => OnEnded(entry, space));
        return space;
    }

    private void OnEnded(SpaceEntry entry, ServedSpace space)
    {
        string reason = space.Host.Loss.Reason!;
        if (entry.IsOnDemand && space.Host.IsMisconfigured)
        {
            Log.SpaceRejected(logger, entry.Name, reason); // The name that one client chose must not end the others' sessions.
        }
        else if (space.Host.IsExpelled && space.Holders.IsTracking && Array.Exists(_joined, other => !other.Host.Loss.IsLost))
        {
            // It leaves at once, so that the daemon waits for its holders and publishes what they may hold.
            Log.SpaceExpelled(logger, entry.Name, reason);
            entry.Expulsion = Task.Run(() => space.Host.DisposeAsync().AsTask(), CancellationToken.None);
        }
        else if (!stop.IsCancellationRequested)
        {
            Log.SpaceEnded(logger, entry.Name, reason);
            end($"lock space '{entry.Name}' has ended: {reason}");
        }
    }

    private void Sweep()
    {
        bool isCordoned = CordonSweeps.IsCordoned(membership.Current);
        lock (_gate)
        {
            foreach (string left in _leaving.Where(each => each.Value.IsCompleted).Select(each => each.Key).ToArray())
            {
                _leaving.Remove(left);
            }

            long now = Environment.TickCount64;
            Rejoin(now, isCordoned);
            foreach (SpaceEntry entry in _entries.Values.Where(entry => entry.Expulsion is null).ToArray())
            {
                if (isCordoned && entry.HoldsNothing())
                {
                    if (now - entry.UsedAtMs >= LeaveCordonedAfterMs)
                    {
                        Leave(entry, "this node is cordoned");
                    }
                }
                else if (!entry.IsOnDemand || !entry.IsUnused)
                {
                    entry.Touch();
                }
                else if (entry.Joining.Result.Host.Loss.IsLost && now - (entry.EndedAtMs ??= now) >= RejoinAfterMs)
                {
                    Leave(entry, "it has ended");
                }
                else if (isCordoned)
                {
                    entry.Touch(); // A release that has waited for a recovery needs time to reach its master.
                }
                else if (now - entry.UsedAtMs >= settings.LeaveAfter.TotalMilliseconds && !IsUnsettled(entry))
                {
                    Leave(entry, "it is unused");
                }
            }
        }
    }

    private void Rejoin(long now, bool isCordoned)
    {
        if (now < _rejoinAtMs || stop.IsCancellationRequested)
        {
            return;
        }

        _rejoinAtMs = now + RejoinAfterMs;
        foreach (SpaceEntry entry in _entries.Values.Where(one => one.Expulsion?.IsCompleted == true && one.IsUnused).ToArray())
        {
            Leave(entry, "it was expelled");
        }

        foreach (string name in _leftNamed.Where(each => !_entries.ContainsKey(each) && !IsDraining && !isCordoned))
        {
            _ = Add(name);
        }
    }

    // A member that leaves blocks its share of the names until the next generation, which such a group may have to wait for.
    private bool IsUnsettled(SpaceEntry entry)
    {
        bool isRecovering = membership.Current.Find(entry.Name) is { Phase: not GroupPhase.Ready };
        ServedSpace space = entry.Joining.Result;
        if (isRecovering || !space.Host.GateQueue.TryEnter())
        {
            return true;
        }

        try
        {
            return space.Host.HasSuspect;
        }
        finally
        {
            space.Host.Gate.Exit();
        }
    }

    // Uses begin under the gate, so an unused lock space stays so.
    private void Leave(SpaceEntry entry, string why)
    {
        ServedSpace space = entry.Joining.Result;
        space.IsLeftUnused = !space.Host.Loss.IsLost; // One that has ended only seems unused: it has dropped its orphans.
        entry.Watch.Unregister();
        _entries.Remove(entry.Name);
        if (!entry.IsOnDemand)
        {
            _leftNamed.Add(entry.Name);
        }

        _joined = Array.FindAll(_joined, other => other.Host != space.Host);
        Log.LeavingSpace(logger, entry.Name, why);
        _leaving[entry.Name] = Task.Run(
            async () =>
            {
                if (space.IsLeftUnused) // Else the mark admits the member that restores the orphans, also in a drain.
                {
                    _marks.Set(entry.Name, isJoined: false);
                }

                await space.Holders.FlushAsync().ConfigureAwait(false);
                await space.Host.DisposeAsync().ConfigureAwait(false);
                _marks.NoteLeft(entry.Name);
            },
            CancellationToken.None);
    }
}
