using System.Runtime.InteropServices;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Blocks in an <see cref="IRecordMemory"/>, each of which appears and disappears with one store of its first word: its kind,
/// length and checksum. A process that is killed at any instruction therefore leaves only whole blocks, and anything else is
/// damage. Only free blocks change their size, by being joined. A slot is a block's offset plus its size in units; 0 is no block.
/// </summary>
internal sealed class RecordBlocks(IRecordMemory memory, DoubtMutations mutations)
{
    private const int Unit = 64;
    private const int FirstBytes = 4096;
    private const int MaxBytes = 1 << 30;

    // The memory shrinks by sections. The first one stays, and takes the blocks that are left in the others.
    private const int SectionBytes = 4 << 20;
    private const int FewBlocks = 8192;

    // The words of the header, which takes the first unit. Another format needs another magic number.
    private const int MagicAt = 0;
    private const int EndAt = 8;
    private const int MemberAt = 16;
    private const ulong Magic = 0x3153_544E_4152_474C;

    // By size: those in the first section, and then the others.
    private readonly List<int>?[] _free = new List<int>?[2 * Unit];

    // Where the sections after the first begin.
    private readonly Stack<int> _sections = new();

    // A block that has moved is still freed by its former slot, which is not given out until then.
    private readonly Dictionary<int, int> _moved = [];
    private int _end;

    /// <summary>False once a block has found no room. Nothing is written from then on, and nothing will be read.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>The blocks in use.</summary>
    public int Count { get; private set; }

    /// <summary>The member that has written last.</summary>
    public MemberId Member
    {
        get => new(IsWhole ? WordAt(MemberAt) : 0);
        set
        {
            if (IsWhole)
            {
                Store(MemberAt, value.Value);
            }
        }
    }

    /// <summary>The blocks that the memory holds; null if it is new, damaged or not whole.</summary>
    public List<(int Slot, RecordKind Kind)>? Load()
    {
        if (memory.Bytes.Length < Unit || WordAt(MagicAt) != Magic)
        {
            return null;
        }

        _end = (int)WordAt(EndAt);
        if (WordAt(EndAt) != EndWord(_end) || _end < Unit || _end > memory.Bytes.Length || _end % Unit != 0)
        {
            return null;
        }

        List<(int, RecordKind)> found = [];
        for (int at = Unit; at < _end;)
        {
            ulong head = WordAt(at);
            (RecordKind kind, int units, int length) = ((RecordKind)(byte)head, (byte)(head >> 8), (ushort)(head >> 16));
            if (!Enum.IsDefined(kind) || units >= Unit || units < UnitsFor(length) || at + (units * Unit) > _end
                || head != HeadOf(at + units, kind, Read(at)))
            {
                return null;
            }

            if (kind == RecordKind.Free)
            {
                ListAsFree(at + units);
            }
            else
            {
                found.Add((at + units, kind));
            }

            NoteBlockAt(at);
            at += units * Unit;
        }

        (IsWhole, Count) = (true, found.Count);
        return found;
    }

    /// <summary>Starts again without blocks.</summary>
    public void Clear()
    {
        Array.Clear(_free);
        _sections.Clear();
        _moved.Clear();
        (_end, Count) = (Unit, 0);
        IsWhole = memory.Bytes.Length >= Unit || memory.TryGrow(FirstBytes);
        if (IsWhole)
        {
            Store(EndAt, EndWord(_end));
            Store(MemberAt, 0);
            Store(MagicAt, Magic);
        }
    }

    /// <summary>Stops writing, and leaves the memory as it is.</summary>
    public void Close() => IsWhole = false;

    public ReadOnlySpan<byte> Read(int slot) => BodyOf(slot, (ushort)(WordAt(OffsetOf(slot)) >> 16));

    /// <summary>Takes a free block, to be filled and then committed.</summary>
    public bool TryReserve(int length, out int slot, out Span<byte> body)
    {
        int units = UnitsFor(length);
        Invariant.Check(units < Unit, "an entry of the record fits a block");
        slot = !IsWhole ? 0 : TakeFree(units) ?? TakeFree(Unit + units) ?? Append(units);
        while (_moved.ContainsKey(slot))
        {
            slot = Append(units);
        }

        body = slot == 0 ? default : BodyOf(slot, length);
        return slot != 0;
    }

    public void Commit(int slot, RecordKind kind, ReadOnlySpan<byte> body)
    {
        Store(OffsetOf(slot), HeadOf(slot, kind, body));
        Count++;
    }

    public void Free(int slot)
    {
        if (slot != 0 && IsWhole)
        {
            slot = _moved.Remove(slot, out int present) ? present : slot;
            Store(OffsetOf(slot), HeadOf(slot, RecordKind.Free, []));
            ListAsFree(slot);
            Count--;
        }
    }

    /// <summary>Gives the last section back if few blocks are in use. A kill meanwhile may leave one block twice.</summary>
    public void Trim()
    {
        if (!IsWhole || Count > FewBlocks || !_sections.TryPeek(out int start))
        {
            return;
        }

        int joinFrom = Unit;
        for (int at = start; at < _end;)
        {
            (RecordKind kind, int units) = ShapeAt(at);
            if (kind != RecordKind.Free && !TryMove(at + units, kind, ref joinFrom))
            {
                return;
            }

            at += units * Unit;
        }

        _end = _sections.Pop();
        Store(EndAt, EndWord(_end));
        memory.Shrink(_end);
        for (int list = Unit; list < _free.Length; list++)
        {
            _free[list]?.RemoveAll(slot => slot > start);
            _free[list] = _free[list] is { Count: > 0 } left ? left : null;
        }
    }

    private static int UnitsFor(int length) => (sizeof(ulong) + length + Unit - 1) / Unit;

    private static int OffsetOf(int slot) => slot & -Unit;

    private static ulong EndWord(int end) => ((ulong)(uint)~end << 32) | (uint)end;

    private static ulong HeadOf(int slot, RecordKind kind, ReadOnlySpan<byte> body)
    {
        uint shape = (uint)kind | (uint)((slot % Unit) << 8) | (uint)(body.Length << 16);
        return ((ulong)Crc32C.Of(body, shape) << 32) | shape;
    }

    private (RecordKind Kind, int Units) ShapeAt(int offset) => ((RecordKind)(byte)WordAt(offset), (byte)(WordAt(offset) >> 8));

    private bool TryMove(int slot, RecordKind kind, ref int joinFrom)
    {
        int? free = null;
        for (int units = slot % Unit; free is null && units < Unit; units++)
        {
            free = TakeFree(units);
        }

        if ((free ?? TakeJoined(slot % Unit, ref joinFrom)) is not { } target)
        {
            return false;
        }

        ReadOnlySpan<byte> body = Read(slot);
        body.CopyTo(BodyOf(target, body.Length));
        Store(OffsetOf(target), HeadOf(target, kind, body));
        Store(OffsetOf(slot), HeadOf(slot, RecordKind.Free, []));
        _moved.Add(slot, target);
        return true;
    }

    // Makes one free block of several that follow each other in the first section. It does so before anything is copied over
    // their first words.
    private int? TakeJoined(int units, ref int at)
    {
        for (int first = at; at < SectionBytes;)
        {
            (RecordKind kind, int size) = ShapeAt(at);
            at += size * Unit;
            int joined = (at - first) / Unit;
            if (kind != RecordKind.Free || joined >= Unit)
            {
                first = at;
            }
            else if (joined >= units)
            {
                for (int part = first; part < at; part += size * Unit)
                {
                    size = ShapeAt(part).Units;
                    _free[size]!.Remove(part + size);
                }

                Store(first, HeadOf(first + joined, RecordKind.Free, []));
                return first + joined;
            }
        }

        return null;
    }

    private void ListAsFree(int slot) => (_free[(slot < SectionBytes ? 0 : Unit) + (slot % Unit)] ??= []).Add(slot);

    private int? TakeFree(int list)
    {
        if (_free[list] is not [.., int slot] free)
        {
            return null;
        }

        free.RemoveAt(free.Count - 1);
        return slot;
    }

    private void NoteBlockAt(int offset)
    {
        if (offset / SectionBytes > _sections.Count)
        {
            _sections.Push(offset);
        }
    }

    private int Append(int units)
    {
        int end = _end + (units * Unit);
        if (end > memory.Bytes.Length && (end > MaxBytes || !memory.TryGrow(end + Math.Clamp(end, FirstBytes, 4 << 20))))
        {
            IsWhole = false;
            Store(MagicAt, 0);
            if (Mutants.IsOn(mutations, DoubtMutations.FullRecordTrusted))
            {
                Store(MagicAt, Magic);
            }

            return 0;
        }

        int slot = _end + units;
        NoteBlockAt(_end);
        Store(_end, HeadOf(slot, RecordKind.Free, []));
        Store(EndAt, EndWord(end));
        _end = end;
        return slot;
    }

    private Span<byte> BodyOf(int slot, int length) => memory.Bytes.Slice(OffsetOf(slot) + sizeof(ulong), length);

    private ref ulong WordAt(int offset) => ref MemoryMarshal.AsRef<ulong>(memory.Bytes[offset..]);

    private void Store(int offset, ulong word) => Volatile.Write(ref WordAt(offset), word);
}
