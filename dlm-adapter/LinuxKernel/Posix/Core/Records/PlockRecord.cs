using System.Runtime.InteropServices;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>A request from /dev/dlm_plock, or its answer: the 64 bytes of the kernel's <c>dlm_plock_info</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct PlockRecord
{
    public const int Size = 64;

    /// <summary>The <see cref="Last"/> of a lock that reaches to the end of the file.</summary>
    public const ulong EndOfFile = long.MaxValue;

    /// <summary>The one <see cref="Major"/> version that exists.</summary>
    public const uint KnownMajor = 1;

    /// <summary>In <see cref="Flags"/>: the owner has closed the file or was killed.</summary>
    public const byte CloseFlag = 1;

    public uint Major { get; init; }

    public uint Minor { get; init; }

    public uint Patch { get; init; }

    public PlockOperation Operation { get; init; }

    public bool IsExclusive { get; init; }

    /// <summary>True for the lock of F_SETLKW.</summary>
    public bool Waits { get; init; }

    public byte Flags { get; init; }

    public int Process { get; init; }

    /// <summary>The holder's node, in an answer that reports a conflict.</summary>
    public uint Node { get; init; }

    public PlockResult Result { get; init; }

    /// <summary>The id of the lock space.</summary>
    public uint Space { get; init; }

    public ulong Inode { get; init; }

    public ulong First { get; init; }

    /// <summary>Inclusive.</summary>
    public ulong Last { get; init; }

    /// <summary>Unique on its node. A kernel address, so it is never shown.</summary>
    public ulong Owner { get; init; }

    /// <summary>The kernel has forgotten such a record; an answer would go to another.</summary>
    public bool IsClose => (Flags & CloseFlag) != 0;

    public bool IsValid =>
        Major == KnownMajor && Operation is >= PlockOperation.Lock and <= PlockOperation.Cancel && First <= Last;

    public (ulong Inode, ulong Owner) Holder => (Inode, Owner);

    /// <summary>
    /// True when the kernel can't tell the answers to the two apart, and gives each answer to the older one. Such records form a
    /// line: those of one lock space that do not wait, or waiting ones that are equal.
    /// </summary>
    public bool SharesLineWith(in PlockRecord other) =>
        Space == other.Space
        && Waits == other.Waits
        && (!Waits
            || (Inode == other.Inode && Owner == other.Owner && Process == other.Process
                && First == other.First && Last == other.Last && IsExclusive == other.IsExclusive));
}
