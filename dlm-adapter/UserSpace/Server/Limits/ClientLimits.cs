using System.Diagnostics.CodeAnalysis;
using Cluster.Client.Processes;
using Cluster.Locks.UserSpace.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Decides whether a client may have another connection, session or lock. Memory is budgeted, not measured, so a refusal does not
/// depend on the garbage collector. Half of it is for locks, a quarter for connections and a quarter for queued messages: when
/// one part is used up, clients can still connect, release locks and get answers. Each user has a share of the first two.
/// </summary>
/// <param name="settings">The limits.</param>
/// <param name="countLocks">The locks, waiting requests and orphans of all lock spaces.</param>
/// <param name="shares">Refuses a user that has reached its share.</param>
/// <param name="logger">Where to log.</param>
internal sealed class ClientLimits(LockdSettings settings, Func<long> countLocks, ShareRefusals shares, ILogger logger)
{
    /// <summary>Budgeted for one lock, with its name, owner and value block.</summary>
    public const int LockBytes = 1024;

    /// <summary>Budgeted for one connection, with its buffers.</summary>
    public const int ConnectionBytes = 128 * 1024;

    // A process at its session limit can still connect, to be refused or to release a broken session.
    private const int SpareConnections = 16;
    private const long LogPauseMs = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(ProcessIdentity, string? RemoteName), ClientProcess> _processes = [];
    private readonly Dictionary<(uint, string? RemoteName), ClientUser> _users = [];
    private readonly UserShare _lockShare = LockShare(settings);
    private long _connections;
    private long _logAgainAt;

    public QueueBudget Queues { get; } = new(settings.MaxQueuedBytes, settings.MaxMemoryBytes / 4);

    public CachePressureSource Pressure { get; } = new(settings, LockShare(settings), countLocks, logger);

    public UserShare ConnectionShare { get; } = new(settings.MaxMemoryBytes / 4 / ConnectionBytes, settings.UserSharePercent);

    public ShareRefusals Shares => shares;

    /// <summary>The same object for as long as lockd runs, because a user's orphans outlast its processes.</summary>
    public ClientUser UserOf(ClientAccount account)
    {
        lock (_gate)
        {
            (uint, string?) key = (account.User, account.RemoteName);
            return _users.GetValueOrDefault(key) ?? (_users[key] = new ClientUser(account));
        }
    }

    /// <summary>Counts a connection until <see cref="Disconnect"/>.</summary>
    public bool TryConnect(
        ProcessIdentity identity,
        ClientAccount account,
        [NotNullWhen(true)] out ClientProcess? client,
        [NotNullWhen(false)] out string? refusal)
    {
        lock (_gate)
        {
            ClientProcess found = Find(identity, account);
            refusal = found.Connections - SpareConnections >= settings.MaxSessionsPerProcess ? TooManySessions(found)
                : _connections >= ConnectionShare.Total ? OutOfMemory($"{_connections} connections")
                : found.User!.Connections >= ConnectionShare.Ceiling ? TooManyConnections(found.User)
                : null;
            if (refusal is not null)
            {
                client = null;
                return false;
            }

            client = Count(found);
            return true;
        }
    }

    /// <summary>As <see cref="TryConnect"/>, whatever the limits: a release is how a client gets below them.</summary>
    public ClientProcess ConnectToRelease(ProcessIdentity identity)
    {
        lock (_gate)
        {
            return Count(Find(identity));
        }
    }

    public void Disconnect(ClientProcess client)
    {
        lock (_gate)
        {
            _connections--;
            client.User!.Connections--;
            if (--client.Connections == 0 && client.Sessions == 0)
            {
                _processes.Remove((client.Identity, client.RemoteName));
            }
        }
    }

    /// <summary>Null, or why a connection that is counted may not become a new session.</summary>
    public string? RefusalOfNewSession(ClientUser user)
    {
        lock (_gate)
        {
            return ConnectionShare.IsReached(user.Connections - 1, _connections - 1) ? TooManyConnections(user) : null;
        }
    }

    /// <summary>Counts a session until <see cref="CloseSession"/>.</summary>
    /// <returns>Null, or why it is refused.</returns>
    public string? TryOpenSession(ClientProcess client, ulong heirStartTicks = 0)
    {
        lock (_gate)
        {
            if (client.Sessions >= settings.MaxSessionsPerProcess)
            {
                return TooManySessions(client);
            }

            // The daemon has one registration for a process.
            if (client.Sessions > 0 && client.HeirStartTicks != heirStartTicks)
            {
                return $"{client.Description} has a session with another heir; name the same in all of them";
            }

            client.HeirStartTicks = heirStartTicks;
            client.Sessions++;
            return null;
        }
    }

    /// <summary>Counts a session of a former lockd until <see cref="CloseSession"/>. No limit refuses what is held.</summary>
    public ClientProcess OpenRestored(ProcessIdentity identity, ulong heirStartTicks)
    {
        lock (_gate)
        {
            _processes.TryAdd((identity, null), Find(identity));
            ClientProcess client = _processes[(identity, null)];
            if (client.Sessions++ == 0)
            {
                client.HeirStartTicks = heirStartTicks;
            }

            return client;
        }
    }

    public void CloseSession(ClientProcess client)
    {
        lock (_gate)
        {
            if (--client.Sessions == 0 && client.Connections == 0)
            {
                _processes.Remove((client.Identity, client.RemoteName));
            }
        }
    }

    /// <summary>Null, or why the process may not request another lock.</summary>
    /// <param name="client">The process.</param>
    /// <param name="isAdoption">Adopting an orphan takes no memory, and is how a client frees it.</param>
    /// <param name="isReplay">It is held already, and a share may have shrunk since it was granted.</param>
    public string? RefusalOfLock(ClientProcess client, bool isAdoption, bool isReplay = false)
    {
        long locks = countLocks();
        Pressure.OnRequest(client);
        string? refusal = client.Locks >= settings.MaxLocksPerProcess
            ? $"{client.Description} holds or waits for {client.Locks} locks, which is lockd's limit; "
                + "release some, or raise --max-locks-per-process"
            : isAdoption ? null
            : locks >= _lockShare.Total ? OutOfMemory($"{locks} locks")
            : !isReplay && _lockShare.IsReached(client.User!.Locks, locks) ? TooManyLocks(client.User)
            : null;
        if (refusal is not null && Environment.TickCount64 >= Volatile.Read(ref _logAgainAt))
        {
            Volatile.Write(ref _logAgainAt, Environment.TickCount64 + LogPauseMs);
            Log.LimitReached(logger, client.Identity.Id, refusal);
        }

        return refusal;
    }

    private ClientProcess Count(ClientProcess client)
    {
        client.Connections++;
        _connections++;
        client.User!.Connections++;
        return _processes[(client.Identity, client.RemoteName)] = client;
    }

    private ClientProcess Find(ProcessIdentity identity, ClientAccount? account = null) =>
        _processes.GetValueOrDefault((identity, account?.RemoteName))
        ?? new ClientProcess(identity, account?.RemoteName) { User = UserOf(account ?? ClientAccount.Of(identity)) };

    private static UserShare LockShare(LockdSettings settings) =>
        new(settings.MaxMemoryBytes / 2 / LockBytes, settings.UserSharePercent);

    private string TooManyLocks(ClientUser user) => shares.Refuse(
        user,
        "locks",
        _lockShare.Of(user.Locks, countLocks()),
        "--max-memory",
        () => _lockShare.IsReached(user.Locks, countLocks()));

    // Refused connections count while they last, so a user may stop a few short of its share.
    private string TooManyConnections(ClientUser user) => shares.Refuse(
        user,
        "connections",
        ConnectionShare.Of(user.Connections, _connections),
        "--max-memory",
        () => user.Connections * 10L >= ConnectionShare.Of(user.Connections, _connections) * 9);

    private static string OutOfMemory(string use) =>
        $"lockd has {use}, which is all that its memory limit allows; try again later, or raise --max-memory";

    private string TooManySessions(ClientProcess client) =>
        $"{client.Description} has reached lockd's limit of {settings.MaxSessionsPerProcess} sessions; "
        + "close some, or raise --max-sessions-per-process";
}
