using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A lock space from the beginning of its join until it is left, and who uses it.</summary>
internal sealed class SpaceEntry(string name, bool isOnDemand)
{
    // New clients of all lock spaces wait while one is examined, so one that is busy for longer counts as used.
    private const int GateTimeoutMs = 50;

    // No other lock is taken under it.
    private readonly Lock _gate = new();
    private readonly Dictionary<ClientUser, int> _sessions = [];
    private ClientUser? _opener;
    private int _uses;
    private long _usedAtMs = Environment.TickCount64;

    public string Name => name;

    /// <summary>False for a lock space that the operator has named, which is left unused only on a cordoned node.</summary>
    public bool IsOnDemand => isOnDemand;

    public Task<ServedSpace> Joining { get; set; } = null!;

    /// <summary>Waits for the end of the lock space.</summary>
    public CancellationTokenRegistration Watch { get; set; }

    /// <summary>When the lock space was first seen to have ended.</summary>
    public long? EndedAtMs { get; set; }

    /// <summary>Takes an expelled member out of its group while lockd goes on; null for any other.</summary>
    public Task? Expulsion { get; set; }

    /// <summary>Whose share it counts against while it is in use: its first user, unless only others have sessions.</summary>
    public ClientUser? User
    {
        get
        {
            lock (_gate)
            {
                return _sessions.Count == 0 || _sessions.ContainsKey(_opener!) ? _opener : _sessions.Keys.First();
            }
        }
    }

    public bool HasSessions => Volatile.Read(ref _uses) != 0;

    public long UsedAtMs => Volatile.Read(ref _usedAtMs);

    public bool IsUnused => HasNoUserAnd(static host => host.IsUnused);

    /// <summary>
    /// True for a working member without a session, lock, orphan or replay to come. It may master other members' locks.
    /// False while the group waits for another member, because the share of one that leaves would then wait too.
    /// </summary>
    public bool HoldsNothing() => HasNoUserAnd(static host =>
        host is { LockCount: 0, IsLeaseHeld: true, Loss.IsLost: false, Replay.TakesReplays: false }
            and { HasSuspect: false, Core.ServesAllMembers: true });

    public void Touch() => Volatile.Write(ref _usedAtMs, Environment.TickCount64);

    public void BeginUse(ClientUser? user)
    {
        if (user is not null)
        {
            bool hasLocks = Joining.IsCompletedSuccessfully && Joining.Result.Host.LockCount > 0;
            lock (_gate)
            {
                _opener = _sessions.Count > 0 || hasLocks ? _opener ?? user : user;
                _sessions[user] = _sessions.GetValueOrDefault(user) + 1;
            }
        }

        Interlocked.Increment(ref _uses);
    }

    /// <summary>May be called under a lock space's gate.</summary>
    public void EndUse(ClientUser? user)
    {
        lock (_gate)
        {
            if (user is not null && --_sessions[user] == 0)
            {
                _sessions.Remove(user);
            }
        }

        Touch();
        Interlocked.Decrement(ref _uses);
    }

    private bool HasNoUserAnd(Func<LockSpaceHost, bool> condition)
    {
        LockSpaceHost? host = Joining.IsCompletedSuccessfully ? Joining.Result.Host : null;
        if (Volatile.Read(ref _uses) != 0 || host is null || !host.Gate.TryEnter(GateTimeoutMs))
        {
            return false;
        }

        try
        {
            return condition(host);
        }
        finally
        {
            host.Gate.Exit();
        }
    }
}
