namespace Cluster.Locks.Contract;

/// <summary>A record lock of fcntl(2), requested or held. Plain data: it can be stored and used again after a restart.</summary>
/// <param name="File">The resource that stands for the file, such as its inode number: 1 to 64 bytes of UTF-8.</param>
/// <param name="Owner">Any number. Locks of one owner replace each other; those of different owners conflict.</param>
/// <param name="IsExclusive">True for F_WRLCK, false for F_RDLCK.</param>
/// <param name="Range">The bytes, inclusive.</param>
/// <param name="Process">Reported to others as <see cref="LockConflict.Process"/>; 0: this process.</param>
public sealed record PosixLock(string File, ulong Owner, bool IsExclusive, LockRange Range, int Process = 0)
{
    internal LockMode Mode => IsExclusive ? LockMode.EX : LockMode.PR;
}
