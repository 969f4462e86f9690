using Cluster.Locks;

namespace Cluster.Api.Cli.Locking;

/// <summary>What <c>clusterctl lock</c> was asked to do.</summary>
internal sealed record LockJob(string Socket, string Space, string Name, LockMode Mode, IReadOnlyList<string> Command)
{
    /// <summary>The command was stopped or never started, for a reason of the lock's. Numbered as by timeout(1).</summary>
    public const int Failed = 125;
    public const int NotExecutable = 126;
    public const int NotFound = 127;

    /// <summary>Added to a signal's number, as a shell does.</summary>
    public const int Signalled = 128;

    /// <summary>Zero: do not wait. Infinite: wait without end.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>The time between SIGTERM and SIGKILL.</summary>
    public required TimeSpan KillAfter { get; init; }

    /// <summary>How long the processes that outlast the command may run on under the lock.</summary>
    public required TimeSpan Linger { get; init; }

    /// <summary>They run on without the lock instead.</summary>
    public required bool LeavesRest { get; init; }

    /// <summary>The shell that runs the command's one word; null if the command is a program.</summary>
    public required string? Shell { get; init; }

    /// <summary>See <see cref="Locking.SpaceChange"/>.</summary>
    public string? SpaceChange { get; init; }

    /// <summary>What to print before the lock is taken, if anything.</summary>
    public string? Warning { get; init; }

    public required bool IsVerbose { get; init; }

    public required int ConflictExitCode { get; init; }

    public required bool InPidNamespace { get; init; }

    public required bool StopsOnDrain { get; init; }
}
