using System.Runtime.CompilerServices;
namespace Cluster.Locks;

/// <summary>
/// One resource at its master: its holders, and counts of the modes they hold. A root has one only while it is not packed (<see cref="TableRoot"/>).
/// What few of them need stands apart: who waits, the value block, and the place in a tree.
/// </summary>
internal sealed class TableResource
{
    public ResourceName Name;

    /// <summary>The generation in which its tree came to this master; zero when this master was its first.</summary>
    public uint AdoptedIn;

    /// <summary>
    /// The modes above NL that are held, over the granted and the convert queue, as a set of bits (bit n: mode n).
    /// </summary>
    public byte Held;

    /// <summary>Set when locks were purged or adopted: the pass after recovery has to look at it.</summary>
    public bool NeedsPass;

    /// <summary>
    /// Set when locks were adopted: the order of conversions died with the old master, so the pass grants them in any (rule 5).
    /// </summary>
    public bool OrderLost;

    /// <summary>What <see cref="Value"/> says is not to be relied on.</summary>
    public bool ValueNotValid;

    /// <summary>True when an adopted lock above CR has told what the value block holds.</summary>
    public bool ValueIsCertain;

    /// <summary>Its locks are in a <see cref="RangeIndex"/>, which takes the place of <see cref="Held"/>.</summary>
    public bool HasRanges;

    public LockQueue Granted;

    /// <summary>Who waits; null when nobody does.</summary>
    public QueuedLocks? Queued;

    /// <summary>The value block; null until it is written.</summary>
    public ValueBlock? Value;

    /// <summary>Its place in a tree; null when it has neither a parent nor sub-resources.</summary>
    public TableTree? Tree;

    // All sub-resources in the order in which they came, and the next one in their index.
    public TableResource? Previous;
    public TableResource? Next;
    public TableResource? NextInBucket;
    private SharedCounts _shared;

    /// <summary>What the index finds it by.</summary>
    public ulong Key => Tree is { Parent: not null } ? Tree.Key : Name.Hash;

    public TableResource? Parent => Tree?.Parent;

    public bool IsIdle => Granted.Head is null && Queued is null;

    public bool HasSubResources => Tree is { FirstChild: not null };

    public bool HasConversions => Queued is { Converting.Head: not null };

    /// <summary>
    /// True when somebody other than <paramref name="self"/> holds a mode that excludes <paramref name="mode"/>.
    /// </summary>
    public bool Conflicts(LockMode mode, TableLock self)
    {
        if (HasRanges)
        {
            return self.Entry!.Index.NextInWay(self.Entry, mode) is not null;
        }

        int excluding = Held & ~LockCompatibility.CompatibleSet(mode);
        if (excluding == 0)
        {
            return false;
        }

        // What is in the way may be what the asker itself holds, and nobody else.
        bool onlyOwn = self.IsHeld
            && excluding == 1 << (int)self.Granted
            && (LockCompatibility.IsExclusive(self.Granted) || _shared[(int)self.Granted - 1] == 1);
        return !onlyOwn;
    }

    public void Hold(TableLock holder)
    {
        if (HasRanges)
        {
            holder.Entry!.Index.Hold(holder.Entry);
            return;
        }

        LockMode mode = holder.Granted;
        if (mode == LockMode.NL)
        {
            return;
        }

        Held |= (byte)(1 << (int)mode);
        if (!LockCompatibility.IsExclusive(mode))
        {
            _shared[(int)mode - 1]++;
        }
    }

    public void Release(TableLock holder)
    {
        if (HasRanges)
        {
            holder.Entry!.Index.Release(holder.Entry);
            return;
        }

        LockMode mode = holder.Granted;
        if (mode == LockMode.NL)
        {
            return;
        }

        Invariant.Check((Held & (1 << (int)mode)) != 0, "only what is held is released");
        if (LockCompatibility.IsExclusive(mode) || --_shared[(int)mode - 1] == 0)
        {
            Held &= (byte)~(1 << (int)mode);
        }
    }

    // How many hold CR, CW and PR; only one can hold PW or EX.
    [InlineArray((int)LockMode.PR)]
    private struct SharedCounts
    {
        private int _first;
    }
}
