namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>Makes records as the kernel does. A process's id is its owner number.</summary>
internal static class Fcntl
{
    public const uint Space = 0x12aabd2d;
    public const ulong Inode = 7;

    public static PlockRecord Write(int owner, ulong first, ulong last) => new()
    {
        Major = 1,
        Minor = 2,
        Operation = PlockOperation.Lock,
        IsExclusive = true,
        Process = owner,
        Space = Space,
        Inode = Inode,
        First = first,
        Last = last,
        Owner = (ulong)owner,
    };

    public static PlockRecord Read(int owner, ulong first, ulong last) => Write(owner, first, last) with { IsExclusive = false };

    public static PlockRecord Wait(int owner, ulong first, ulong last) => Write(owner, first, last) with { Waits = true };

    public static PlockRecord Get(int owner, ulong first, ulong last) =>
        Write(owner, first, last) with { Operation = PlockOperation.Get };

    public static PlockRecord Unlock(int owner, ulong first, ulong last) =>
        Read(owner, first, last) with { Operation = PlockOperation.Unlock };

    public static PlockRecord Close(int owner) => Unlock(owner, 0, PlockRecord.EndOfFile) with { Flags = PlockRecord.CloseFlag };
}
