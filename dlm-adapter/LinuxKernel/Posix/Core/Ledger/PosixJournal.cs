using System.Runtime.CompilerServices;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// Stores a <see cref="PosixLedger"/> as a snapshot and the entries since. The process may be killed between any two
/// instructions. Storing an entry takes no system call.
/// </summary>
internal sealed class PosixJournal
{
    public const int Format = 1;

    private readonly IJournalMemory _memory;
    private readonly PosixLedger _ledger;
    private int _count;

    /// <summary>Replays the journal into an empty ledger.</summary>
    /// <exception cref="FormatException">It has another format.</exception>
    public PosixJournal(IJournalMemory memory, PosixLedger ledger)
    {
        (_memory, _ledger) = (memory, ledger);
        Span<JournalEntry> slots = memory.Slots;
        if (slots.IsEmpty)
        {
            return;
        }

        if (slots[0] is not { Kind: EntryKind.Header, Number: Format })
        {
            throw new FormatException("it was written by a later release, or is damaged");
        }

        for (_count = 1; _count < slots.Length && IsComplete(slots[_count]); _count++)
        {
            ledger.Apply(slots[_count]);
        }

        if (_count < slots.Length)
        {
            SetKind(ref slots[_count], EntryKind.None);
        }
    }

    /// <summary>Stores entries that the ledger has applied, and makes room for a read. False if the memory is full.</summary>
    public bool TryStore(ReadOnlySpan<JournalEntry> entries)
    {
        Span<JournalEntry> slots = _memory.Slots;
        if (_count + entries.Length >= slots.Length)
        {
            return TryStoreSnapshot();
        }

        foreach (ref readonly JournalEntry entry in entries)
        {
            ref JournalEntry slot = ref slots[_count++];
            slot.Number = entry.Number;
            slot.Record = entry.Record;
            SetKind(ref slot, entry.Kind);
        }

        return true;
    }

    /// <summary>
    /// Only after <see cref="TryStore"/> has succeeded. The kernel copies the record straight into the journal, so there is no
    /// moment at which neither has it.
    /// </summary>
    public bool TryRead(IPlockDevice device, out PlockRecord record)
    {
        ref JournalEntry slot = ref _memory.Slots[_count];

        // This also maps the slot's pages. A killed process gets no page fault served, and the kernel would drop the record.
        slot.Record = default;
        SetKind(ref slot, EntryKind.Read);
        bool isRead = device.TryRead(ref slot.Record);
        if (isRead)
        {
            _count++;
        }
        else
        {
            SetKind(ref slot, EntryKind.None);
        }

        record = slot.Record;
        return isRead;
    }

    private static bool IsComplete(in JournalEntry entry) =>
        entry.Kind != EntryKind.None && (entry.Kind != EntryKind.Read || entry.Record != default);

    // A volatile write comes after the writes before it, and the kind makes an entry count.
    private static void SetKind(ref JournalEntry slot, EntryKind kind) =>
        Volatile.Write(ref Unsafe.As<EntryKind, int>(ref slot.Kind), (int)kind);

    private bool TryStoreSnapshot()
    {
        JournalEntry[] snapshot = [new(EntryKind.Header, default, Format), .. _ledger.Snapshot()];
        if (!_memory.TryReplace(snapshot))
        {
            return false;
        }

        _count = snapshot.Length;
        return true;
    }
}
