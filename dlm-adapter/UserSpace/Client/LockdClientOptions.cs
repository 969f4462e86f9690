using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>How to connect to lockd.</summary>
public sealed record LockdClientOptions
{
    /// <summary>How long connecting and the greeting may take together. Default 5 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The owner of all locks whose request names none (<see cref="Contract.LockRequestOptions.Owner"/>): for a process that does one
    /// thing after the other. Null: each of them stands for itself.
    /// </summary>
    public string? Owner { get; init; }

    /// <summary>
    /// The longest that the client tries to resume its session after its connection has broken or lockd has restarted, before it
    /// signals <see cref="LockdClient.Lost"/>. Null: as long as lockd allows (<c>--replay-window</c>). Zero: it does not try.
    /// </summary>
    public TimeSpan? ReplayWindow { get; init; }

    /// <summary>
    /// For a process that holds persistent locks for its descendants: the start time (field 22 of <c>/proc/PID/stat</c>) of its
    /// parent, which ends them if this process is killed. <c>--late-holder</c> never kills such a process, and if it and lockd
    /// both end, its locks wait for that parent's end too. The same for all clients of a process. Zero by default: no heir.
    /// </summary>
    public ulong HeirStartTicks { get; init; }

    /// <summary>Where resumed sessions and failures of blocking callbacks are logged. Default: nowhere.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;
}
