using System.Net;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>What one lockd serves, and where.</summary>
public sealed record LockdSettings
{
    /// <summary>The Unix socket for clients. The folder must exist; a socket that a dead lockd left behind is replaced.</summary>
    public required string ClientSocket { get; init; }

    /// <summary>Where gRPC is served; null: nowhere.</summary>
    public GrpcSettings? Grpc { get; init; }

    /// <summary>Where other lockds reach this one; port 0 takes a free port.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>Where else that port is opened.</summary>
    internal ListenScope Scope { get; init; }

    /// <summary>
    /// What the other lockds are told instead of <see cref="Listen"/>, when something stands in between; null: the same.
    /// </summary>
    public string? Advertise { get; init; }

    /// <summary>The lock spaces that are joined at the start and never left; each is a group of the cluster.</summary>
    public IReadOnlyList<string> Spaces { get; init; } = [];

    /// <summary>Which others are joined on first use: names, or beginnings of names followed by <c>*</c>. Default: any.</summary>
    public IReadOnlyList<string> AllowedSpaces { get; init; } = ["*"];

    /// <summary>How many of those may be joined at a time.</summary>
    public int MaxSpaces { get; init; } = 96;

    /// <summary>
    /// How long one of those stays joined without a session or lock. Long, because each join and leave stops the other members
    /// for a moment and uses up one of the four million generations that a fencing token can name.
    /// </summary>
    public TimeSpan LeaveAfter { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How single lock spaces differ from these settings; a later one wins.</summary>
    public IReadOnlyList<SpaceOverride> Overrides { get; init; } = [];

    /// <summary>This node's share of the mastering, 0 to 10; see <see cref="InProcess.LockSpaceSettings.Weight"/>.</summary>
    public int Weight { get; init; } = 1;

    /// <summary>Whether resources that this node masters move to the node that uses them most.</summary>
    public bool MovesTrees { get; init; } = true;

    /// <summary>For tests: changes the options of each member.</summary>
    internal Func<Hosting.LockSpaceHostOptions, Hosting.LockSpaceHostOptions>? AdjustMember { get; init; }

    /// <summary>The weakest evidence on which a space goes on without a member's node; the same at all members.</summary>
    public Evidence RequiredEvidence { get; init; } = Evidence.ConfirmedByHuman;

    /// <summary>How many bytes a value block has: a multiple of 8, from 8 to 256; the same at all lockds of a lock space.</summary>
    public int ValueBlockSize { get; init; } = 32;

    /// <summary>
    /// How long a request waits before a search whether it is part of a deadlock, and between searches: at most a day; <see
    /// cref="Timeout.InfiniteTimeSpan"/>: never. A request may say otherwise.
    /// </summary>
    public TimeSpan DeadlockInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a stopping lockd waits for its clients' goodbyes; then it leaves the waiting to the daemon. A daemon that does not
    /// track holders gives their locks to others then, or this long after lockd was killed. At most a minute. Default 2 s.
    /// </summary>
    public TimeSpan FarewellTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The path of the daemon's member socket. Without it, clients can't release their locks to a daemon that stops.</summary>
    public string? MemberSocket { get; init; }

    /// <summary>The daemon's <c>--stop-socket</c>, as clients see it; null: beside <see cref="MemberSocket"/>.</summary>
    internal string? StopSocket { get; init; }

    /// <summary>The permissions of the clients' Unix sockets; null: the umask decides.</summary>
    internal UnixFileMode? SocketMode { get; init; }

    /// <summary>How long a session may be without a connection, also through a restart of lockd. Zero: not at all.</summary>
    public TimeSpan ReplayWindow { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>What the daemon does about a client process that does not release lost locks. Default: it waits.</summary>
    public HolderPolicy Holders { get; init; } = new(LateHolder.Wait, TimeSpan.FromSeconds(30));

    /// <summary>
    /// How long a client may keep a request waiting after a blocking notice, or after its last progress; then its session is ended and
    /// <see cref="Holders"/> applies. Default zero: no deadline.
    /// </summary>
    public TimeSpan NoticeTimeout { get; init; }

    /// <summary>How many locks one process may hold or wait for, in all lock spaces together.</summary>
    public int MaxLocksPerProcess { get; init; } = 1_000_000;

    /// <summary>How many sessions one process may have, including broken ones that still hold locks.</summary>
    public int MaxSessionsPerProcess { get; init; } = 1024;

    /// <summary>The memory budget for all clients; <see cref="ClientLimits"/> divides it.</summary>
    public long MaxMemoryBytes { get; init; } = 4096L * 1024 * 1024;

    /// <summary>How much one user may take of the connections, locks and lock spaces that the other users leave.</summary>
    internal int UserSharePercent { get; init; } = UserShare.DefaultPercent;

    /// <summary>How much may wait for a client that does not read, before its session is ended.</summary>
    public long MaxQueuedBytes { get; init; } = QueueBudget.DefaultBytesEach;

    /// <summary>
    /// How long a lockd that has left its spaces still passes on the releases of clients that needed more than
    /// <see cref="FarewellTimeout"/>. None by default; the program waits 12 s.
    /// </summary>
    public TimeSpan LingerTimeout { get; init; }
}
