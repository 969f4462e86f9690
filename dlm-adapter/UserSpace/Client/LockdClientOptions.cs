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

    /// <summary>Where resumed sessions and failures of blocking callbacks are logged. Default: nowhere.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;
}
