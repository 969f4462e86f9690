using System.Runtime.CompilerServices;

namespace Cluster.Locks;

/// <summary>
/// Finds the places of a table's entries by a well-mixed hash, with linear probing. A slot holds the hash, so a search reads one
/// cache line and growth reads no entry. Each of its shards grows and shrinks by itself, so no call rehashes it all.
/// Consecutive numbers would form one long run here: they belong in a <see cref="PlaceIndex"/>.
/// </summary>
internal sealed class NameIndex
{
    private const int ShardBits = 6;

    // Small tables fill and empty all the time.
    private const int KeptSlots = 64;

    // Never written: a shard grows before it gets its first entry.
    private static readonly Slot[] NoSlots = new Slot[1];

    private readonly Shard[] _shards = new Shard[1 << ShardBits];

    // What a prefetch has read. The compiler drops a load whose value goes nowhere, even a volatile one.
    private int _prefetched;

    public NameIndex() => Clear();

    /// <summary>The next place with this hash; negative if there is none. <paramref name="probes"/> begins at zero.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Next(uint hash, ref uint probes)
    {
        Slot[] slots = ShardOf(hash).Slots;
        Slot slot;
        do
        {
            slot = At(slots, hash + probes++);
        }
        while (!slot.IsFree && slot.Hash != hash);

        return slot.Link - 1;
    }

    /// <summary>Loads the slot where a search begins. In a tight loop the cache misses of such loads overlap.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Prefetch(uint hash) => Volatile.Write(ref _prefetched, At(ShardOf(hash).Slots, hash).Link);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Add(int place, uint hash)
    {
        ref Shard shard = ref ShardOf(hash);
        if (++shard.Count * 4 > shard.Slots.Length * 3)
        {
            shard.Slots = Resized(shard.Slots, shard.Slots.Length * 2);
        }

        Insert(shard.Slots, new Slot(hash, place + 1));
    }

    public void Move(int from, int to, uint hash)
    {
        Slot[] slots = ShardOf(hash).Slots;
        At(slots, PositionOf(slots, from, hash)) = new Slot(hash, to + 1);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Remove(int place, uint hash)
    {
        ref Shard shard = ref ShardOf(hash);
        Slot[] slots = shard.Slots;
        uint gap = PositionOf(slots, place, hash);

        // A search ends at a gap, so each later slot of the run whose search passes the gap moves into it.
        for (uint next = gap + 1; At(slots, next) is { IsFree: false } later; next++)
        {
            if (((next - later.Hash) & (slots.Length - 1)) >= next - gap)
            {
                At(slots, gap) = later;
                gap = next;
            }
        }

        At(slots, gap) = default;
        if (--shard.Count < slots.Length / 8 && slots.Length > KeptSlots)
        {
            shard.Slots = Resized(slots, slots.Length / 2);
        }
    }

    public void Clear() => Array.Fill(_shards, new Shard(NoSlots, 0));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ref Slot At(Slot[] slots, uint position) => ref slots[(int)position & (slots.Length - 1)];

    private static uint PositionOf(Slot[] slots, int place, uint hash)
    {
        uint position = hash;
        for (; At(slots, position).Link != place + 1; position++)
        {
            Invariant.Check(!At(slots, position).IsFree, "an entry keeps its name");
        }

        return position;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Insert(Slot[] slots, Slot added)
    {
        uint position = added.Hash;
        while (!At(slots, position).IsFree)
        {
            position++;
        }

        At(slots, position) = added;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static Slot[] Resized(Slot[] slots, int length)
    {
        var resized = new Slot[length];
        foreach (Slot slot in slots)
        {
            if (!slot.IsFree)
            {
                Insert(resized, slot);
            }
        }

        return resized;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref Shard ShardOf(uint hash) => ref _shards[hash >> (32 - ShardBits)];

    private record struct Shard(Slot[] Slots, int Count);

    private readonly struct Slot(uint hash, int link)
    {
        public readonly uint Hash = hash;

        // The place plus one.
        public readonly int Link = link;

        public bool IsFree => Link == 0;
    }
}
