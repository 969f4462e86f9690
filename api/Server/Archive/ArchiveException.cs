using System.Net.Sockets;
using Npgsql;

namespace Cluster.Api.Archive;

/// <summary>The archive can't be used. The message says what to do, and never holds a secret.</summary>
public sealed class ArchiveException(ArchiveFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>What kind of trouble it is.</summary>
    public ArchiveFault Fault { get; } = fault;

    /// <summary>Whether an exception comes from the database or the way to it, and not from a mistake of ours.</summary>
    internal static bool IsOfDatabase(Exception error) => error is NpgsqlException or SocketException or TimeoutException or IOException or OperationCanceledException;

    /// <summary>An error of the database in words that help.</summary>
    internal static ArchiveException Of(Exception error) => error switch
    {
        PostgresException { SqlState: PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification } refused =>
            new(ArchiveFault.Unavailable, $"PostgreSQL rejected the login ({refused.MessageText}); see archive.password and pg_hba.conf", error),
        PostgresException { SqlState: PostgresErrorCodes.DiskFull } full =>
            new(ArchiveFault.Unavailable, $"the disk of PostgreSQL is full ({full.MessageText}); free some space, and archiving resumes automatically", error),
        PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege } denied =>
            new(ArchiveFault.Unavailable, $"PostgreSQL denied access ({denied.MessageText}); the daemon's user must own the schema or be allowed to create it", error),
        PostgresException { SqlState: PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.QueryCanceled } slow =>
            new(ArchiveFault.Unavailable, $"PostgreSQL takes too long ({slow.MessageText}); check pg_stat_activity for a session that holds a lock", error),
        PostgresException other => new(ArchiveFault.Unavailable, $"PostgreSQL returned an error ({other.SqlState}: {other.MessageText})", error),
        OperationCanceledException or TimeoutException => new(ArchiveFault.Unavailable, "PostgreSQL does not answer in time", error),
        _ => new(ArchiveFault.Unavailable, $"PostgreSQL can't be reached: {error.GetBaseException().Message}", error),
    };
}
