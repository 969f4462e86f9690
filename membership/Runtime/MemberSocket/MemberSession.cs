using Cluster.Client.Processes;
using Cluster.Membership;

namespace Cluster.Runtime.MemberSocket;

/// <summary>
/// One client object of one process, across its connections: the stays it holds. Ends when it is disconnected, and its process
/// has ended or it holds nothing. All members are guarded by the session's own lock.
/// </summary>
internal sealed class MemberSession(ulong number, ProcessIdentity process, CancellationToken processEnded)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<MemberId, Stay> _stays = [];
    private readonly HashSet<MemberId> _leaving = [];
    private ProcessIdentity _process = process;
    private MemberConnection? _connection;
    private Task _lastBegun = Task.CompletedTask;
    private int _joining;
    private bool _ended;
    private ulong _endsTold;

    /// <summary>The number that the client drew.</summary>
    public ulong Number => number;

    /// <summary>The client's process, or its heir.</summary>
    public ProcessIdentity Process
    {
        get
        {
            lock (_gate)
            {
                return _process;
            }
        }

        set
        {
            lock (_gate)
            {
                _process = value;
            }
        }
    }

    /// <summary>By which an heir is recognized; see <see cref="MemberHeirs.SocketsOf"/>.</summary>
    public IReadOnlySet<string> Sockets { get; set; } = new HashSet<string>();

    /// <summary>The user of its latest connection; null before it has had one with this daemon.</summary>
    public uint? User { get; set; }

    /// <summary>Signalled when the client's process has ended.</summary>
    public CancellationToken ProcessEnded => processEnded;

    /// <summary>Whether a connection is attached.</summary>
    public bool IsAttached => Connection is not null;

    public MemberConnection? Connection
    {
        get
        {
            lock (_gate)
            {
                return _connection;
            }
        }
    }

    /// <summary>How often the client had been told that stays were ended when its former connection ended; null when it holds no stay.</summary>
    public ulong? EndsTold
    {
        get
        {
            lock (_gate)
            {
                return _stays.Count == 0 ? null : _endsTold;
            }
        }
    }

    /// <summary>Attaches a connection.</summary>
    /// <returns>Whether the session still lives, and the connection that it had.</returns>
    public (bool Attached, MemberConnection? Before) Attach(MemberConnection connection)
    {
        lock (_gate)
        {
            if (_ended)
            {
                return (false, null);
            }

            MemberConnection? before = _connection;
            _endsTold = before?.EndsTold ?? _endsTold;
            _connection = connection;
            return (true, before);
        }
    }

    /// <summary>A connection is gone.</summary>
    /// <returns>True when it was the attached one.</returns>
    public bool Detach(MemberConnection connection)
    {
        lock (_gate)
        {
            if (_connection != connection)
            {
                return false;
            }

            _connection = null;
            _endsTold = connection.EndsTold;
            return true;
        }
    }

    /// <summary>A join was submitted; its outcome will be told to <see cref="EndJoin"/>.</summary>
    public void BeginJoin()
    {
        lock (_gate)
        {
            _joining++;
        }
    }

    /// <summary>The outcome of a join: a stay, or none.</summary>
    /// <returns>False when the process has ended meanwhile: the stay is to be taken out again.</returns>
    public bool EndJoin(Stay? stay)
    {
        lock (_gate)
        {
            _joining--;
            if (stay is null)
            {
                return true;
            }

            if (!_ended)
            {
                _stays[stay.Member] = stay;
            }

            return !_ended;
        }
    }

    /// <summary>The incarnation of a stay that this session holds; null when it holds no such.</summary>
    public Stay? Find(MemberId member)
    {
        lock (_gate)
        {
            return _stays.GetValueOrDefault(member);
        }
    }

    /// <summary>The connection over which a stay of this session can be reached; null when there is none, or no such stay.</summary>
    public MemberConnection? ConnectionOf(MemberId member)
    {
        lock (_gate)
        {
            return _stays.ContainsKey(member) ? _connection : null;
        }
    }

    /// <summary>A stay that has not begun to leave, while the process lives; otherwise null.</summary>
    public Stay? FindStaying(MemberId member)
    {
        lock (_gate)
        {
            return _ended || _leaving.Contains(member) ? null : _stays.GetValueOrDefault(member);
        }
    }

    /// <summary>
    /// Begins a request on the pool, after those before it have begun: a slow disk must not keep the connection's reports unread.
    /// </summary>
    /// <returns>Null if the connection has been replaced. The client repeats the request then, and this one could overtake later ones.</returns>
    public Task<T>? InOrder<T>(MemberConnection from, Func<Task<T>> request)
    {
        lock (_gate)
        {
            if (_connection != from)
            {
                return null;
            }

            Task<Task<T>> begun = _lastBegun.ContinueWith(_ => request(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            _lastBegun = begun;
            return begun.Unwrap();
        }
    }

    /// <summary>The client has asked to leave.</summary>
    public void BeginLeave(MemberId member)
    {
        lock (_gate)
        {
            _leaving.Add(member);
        }
    }

    /// <summary>A stay was left.</summary>
    public void Remove(MemberId member)
    {
        lock (_gate)
        {
            _stays.Remove(member);
            _leaving.Remove(member);
        }
    }

    /// <summary>Forgets the stays of former incarnations: the cluster has ended them.</summary>
    /// <returns>Those that were forgotten.</returns>
    public Stay[] RetainOnly(Incarnation incarnation)
    {
        lock (_gate)
        {
            Stay[] ended = [.. _stays.Values.Where(stay => stay.Incarnation != incarnation)];
            Array.ForEach(ended, stay => _stays.Remove(stay.Member));
            return ended;
        }
    }

    /// <summary>The stays held now.</summary>
    public IReadOnlyList<Stay> Stays()
    {
        lock (_gate)
        {
            return [.. _stays.Values];
        }
    }

    /// <summary>Ends the session because its process has ended.</summary>
    /// <returns>The stays that it leaves behind.</returns>
    public IReadOnlyList<Stay> End()
    {
        lock (_gate)
        {
            _ended = true;
            return [.. _stays.Values];
        }
    }

    /// <summary>Ends the session if it is disconnected and holds nothing.</summary>
    public bool TryEndIdle()
    {
        lock (_gate)
        {
            _ended |= _connection is null && _stays.Count == 0 && _joining == 0;
            return _ended;
        }
    }

    /// <summary>One stay in one group.</summary>
    /// <param name="Group">The group's name.</param>
    /// <param name="Member">Its number.</param>
    /// <param name="Incarnation">The life of the node that it belongs to.</param>
    /// <param name="GraceAfterExit">How long after the end of the process others may act on what it held.</param>
    public sealed record Stay(string Group, MemberId Member, Incarnation Incarnation, TimeSpan GraceAfterExit)
    {
        private const uint MaxGraceMs = 60_000;

        /// <summary>What the client asked for.</summary>
        public required Client.Protocol.JoinGroup Join { get; init; }

        /// <summary>Whether it outlives its process.</summary>
        public bool IsKernelHeld => Join.KernelLockSpace.Length > 0;

        /// <summary>The stay that came of a join.</summary>
        public static Stay Of(Client.Protocol.JoinGroup join, MemberId member, Incarnation incarnation)
        {
            uint graceMs = join.Holders is null ? Math.Min(join.GraceAfterExitMs, MaxGraceMs) : 0;
            return new Stay(join.Group, member, incarnation, TimeSpan.FromMilliseconds(graceMs)) { Join = join };
        }
    }
}
