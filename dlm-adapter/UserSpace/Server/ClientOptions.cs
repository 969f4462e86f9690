using System.CommandLine;
using System.Globalization;
using Cluster.Client;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The command line's options that concern clients: the policy for late holders, and the limits.</summary>
internal sealed class ClientOptions
{
    private const long Mib = 1024 * 1024;

    private static readonly LockdSettings Defaults = new() { ClientSocket = "", Listen = new(0, 0), Spaces = [] };

    private readonly Option<string> _lateHolder = new Option<string>("--late-holder")
    {
        Description = "What clusterd does about a client process that has lost its locks and has not released them within "
            + "--holder-timeout: wait for it, kill it, or fence this node.",
        HelpName = "POLICY",
        DefaultValueFactory = _ => "wait",
    }.AcceptOnlyFromAmong("wait", "kill", "fence");

    private readonly DurationOption _holderTimeout = HolderTimeout();
    private readonly DurationOption _noticeTimeout = NoticeTimeout();

    private readonly DurationOption _replayWindow = new("--replay-window")
    {
        Description = "How long a client may take to replay its locks after a broken connection or a restart of lockd; "
            + "0 disables replay.",
        DefaultValueFactory = _ => Defaults.ReplayWindow.TotalSeconds,
        AllowsZero = true,
        Min = 0.1,
        Max = 3600,
    };

    private readonly Option<int> _maxLocks = Number(
        "--max-locks-per-process",
        "N",
        "Maximum number of locks that one client process holds or waits for.",
        Defaults.MaxLocksPerProcess);

    private readonly Option<int> _maxSessions = Number(
        "--max-sessions-per-process", "N", "Maximum number of sessions of one client process.", Defaults.MaxSessionsPerProcess);

    private readonly Option<int> _maxMemory = Number(
        "--max-memory",
        "MIB",
        "Memory budget for this node's clients: half for locks, a quarter each for connections and unread messages.",
        Defaults.MaxMemoryBytes / Mib);

    private readonly Option<int> _maxQueued = Number(
        "--max-queued",
        "MIB",
        "Maximum size of the unread messages of one session; beyond it the session is ended.",
        Defaults.MaxQueuedBytes / Mib);

    private readonly Option<int> _userShare = SpaceOptions.Number(
        "--user-share",
        "PERCENT",
        "How much one user may take of the connections, locks and lock spaces that other users leave; 100 disables the shares.",
        Defaults.UserSharePercent,
        1,
        100);

    private readonly Option<string?> _socketMode = new Option<string?>("--socket-mode")
    {
        Description = "The permissions of --client-socket and --grpc-socket. Default: as the umask allows.",
        HelpName = "MODE",
    }.AcceptOnlyFromAmong("600", "660", "666");

    private readonly Option<string?> _stopSocket = new("--stop-socket")
    {
        Description = "The --stop-socket of clusterd, at the path where clients see it.",
        HelpName = "PATH",
    };

    public Option[] All =>
    [
        _lateHolder, _holderTimeout, _maxLocks, _maxSessions, _maxMemory, _maxQueued, _replayWindow, _noticeTimeout, _socketMode,
        _stopSocket, _userShare,
    ];

    public static DurationOption HolderTimeout() => new("--holder-timeout")
    {
        Description = "How long a client process may take to release lost locks before --late-holder applies.",
        DefaultValueFactory = _ => Defaults.Holders.Timeout.TotalSeconds,
        Min = 1,
        Max = TimeSpan.SecondsPerDay,
    };

    public static DurationOption NoticeTimeout() => new("--notice-timeout")
    {
        Description = "How long a client may keep a request waiting after a blocking notice without reporting progress; then its "
            + "session is ended and --holder-timeout starts. 0 disables the deadline.",
        DefaultValueFactory = _ => 0,
        AllowsZero = true,
        Min = 0.1,
        Max = TimeSpan.SecondsPerDay,
    };

    public LockdSettings Apply(ParseResult parsed, LockdSettings settings) => settings with
    {
        Holders = new HolderPolicy(
            Enum.Parse<LateHolder>(parsed.GetRequiredValue(_lateHolder), ignoreCase: true),
            _holderTimeout.Read(parsed)),
        SocketMode = parsed.GetValue(_socketMode) is { } mode ? (UnixFileMode)Convert.ToInt32(mode, 8) : null,
        StopSocket = parsed.GetValue(_stopSocket) is { Length: > 0 } path ? Path.GetFullPath(path) : null,
        ReplayWindow = _replayWindow.Read(parsed),
        NoticeTimeout = _noticeTimeout.Read(parsed),
        MaxLocksPerProcess = parsed.GetValue(_maxLocks),
        MaxSessionsPerProcess = parsed.GetValue(_maxSessions),
        MaxMemoryBytes = parsed.GetValue(_maxMemory) * Mib,
        UserSharePercent = parsed.GetValue(_userShare),
        MaxQueuedBytes = parsed.GetValue(_maxQueued) * Mib,
    };

    private static Option<int> Number(string name, string unit, string description, long otherwise) =>
        SpaceOptions.Number(name, unit, description, (int)otherwise, 1, int.MaxValue, NumberStyles.Integer);
}
