namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>One bit for each of the first bytes of a few files. A file's last bit stands for all the rest of it.</summary>
internal readonly record struct LockedBytes(int Locked, int Exclusive)
{
    public const int Files = 2;
    public const int PerFile = 6;

    public static LockedBytes Of(PlockRecord record)
    {
        int last = (int)Math.Min(record.Last, PerFile - 1);
        int bits = ((2 << last) - (1 << (int)record.First)) << ((int)record.Inode * PerFile);
        return new LockedBytes(bits, record.IsExclusive ? bits : 0);
    }

    public LockedBytes After(PlockRecord record)
    {
        LockedBytes range = Of(record), rest = new(Locked & ~range.Locked, Exclusive & ~range.Locked);
        return record.Operation switch { PlockOperation.Lock => rest.Or(range), PlockOperation.Unlock => rest, _ => this };
    }

    public LockedBytes And(LockedBytes other) => new(Locked & other.Locked, Exclusive & other.Exclusive);

    public LockedBytes Or(LockedBytes other) => new(Locked | other.Locked, Exclusive | other.Exclusive);

    /// <summary>The bytes on which the two exclude each other.</summary>
    public int Conflicts(LockedBytes other) => (Locked & other.Exclusive) | (Exclusive & other.Locked);
}
