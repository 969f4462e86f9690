using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>The entries of the record, in the machine's byte order. Each begins with a stamp that orders the writes.</summary>
internal static class RecordCodec
{
    [Flags]
    private enum Marks : byte
    {
        None = 0,
        Demoted = 1 << 0,
        ValueValid = 1 << 1,
        Persistent = 1 << 2,
        Adoption = 1 << 3,
        NoticeTimeout = 1 << 4,
        Range = 1 << 5,
        Conversion = 1 << 6,
    }

    public const int RegistrationBytes = 44;
    public const int SessionBytes = 93;

    // Without the contents of names and values.
    private const int LockBytes = 60;
    private const int BriefLockBytes = 36;
    private const int RangeBytes = 28;
    private const int ConversionBytes = 17;

    public static ulong StampOf(ReadOnlySpan<byte> from) => Take<ulong>(ref from);

    public static void WriteRegistration(Span<byte> to, ulong stamp, MemberId member, RecordedProcess process)
    {
        Put(ref to, stamp);
        Put(ref to, member.Value);
        Put(ref to, process.Id);
        Put(ref to, process.StartTicks);
        Put(ref to, process.HeirStartTicks);
        Put(ref to, process.Origin.Value);
    }

    public static RecordedRegistration ReadRegistration(ReadOnlySpan<byte> from, int slot)
    {
        from = from[sizeof(ulong)..];
        return new(
            new(Take<ulong>(ref from)),
            new(Take<int>(ref from), Take<ulong>(ref from), Take<ulong>(ref from), new(Take<ulong>(ref from))),
            slot);
    }

    public static void WriteSession(Span<byte> to, ulong stamp, RecordedSession session)
    {
        WriteRegistration(to, stamp, session.Protector, session.Process);
        to = to[RegistrationBytes..];
        Put(ref to, session.Id);
        Put(ref to, session.Name.Member.Value);
        Put(ref to, session.Name.Number);
        Put(ref to, session.FormerName.Member.Value);
        Put(ref to, session.FormerName.Number);
        Put(ref to, session.Key);
        Put(ref to, session.Traits);
    }

    public static RecordedSession ReadSession(ReadOnlySpan<byte> from, int slot)
    {
        RecordedRegistration holder = ReadRegistration(from, slot);
        from = from[RegistrationBytes..];
        return new RecordedSession(Take<ulong>(ref from), holder.Process)
        {
            Protector = holder.Member,
            Name = new(new(Take<ulong>(ref from)), Take<ulong>(ref from)),
            FormerName = new(new(Take<ulong>(ref from)), Take<ulong>(ref from)),
            Key = Take<ulong>(ref from),
            Traits = Take<SessionTraits>(ref from),
            Slot = slot,
        };
    }

    public static int SizeOf(in RecordedLock entry) =>
        LockBytes + (sizeof(char) * (entry.Resource.Text.Length + (entry.Owner?.Length ?? 0))) + entry.Held.Value.Length
        + (entry.Held.Range is null ? 0 : RangeBytes)
        + (entry.Conversion is { } conversion ? ConversionBytes + conversion.Value.Length : 0);

    public static void WriteLock(Span<byte> to, ulong stamp, ulong session, in RecordedLock entry)
    {
        PutGrant(ref to, stamp, session, entry);
        PutBytes(ref to, entry.Held.Value.Span);
        if (entry.Held.Range is { } range)
        {
            Put(ref to, range.Range.First);
            Put(ref to, range.Range.Last);
            Put(ref to, range.Family);
            Put(ref to, range.Process);
        }

        Put(ref to, entry.Number);
        PutBytes(ref to, MemoryMarshal.AsBytes(entry.Resource.Text.AsSpan()));
        Put(ref to, entry.Parent);
        Put(ref to, entry.ValueSequence);
        Put(ref to, entry.Operations);
        PutBytes(ref to, MemoryMarshal.AsBytes(entry.Owner.AsSpan()));
        if (entry.Conversion is { } conversion)
        {
            Put(ref to, conversion.Mode);
            Put(ref to, conversion.Flags);
            Put(ref to, conversion.Terms.Priority);
            Put(ref to, conversion.Terms.Interval?.Ticks ?? long.MinValue);
            PutBytes(ref to, conversion.Value.Span);
        }
    }

    public static bool IsLock(RecordKind kind) => kind is RecordKind.Lock or RecordKind.BriefLock;

    public static RecordedLock ReadLock(RecordKind kind, ReadOnlySpan<byte> from, out ulong session)
    {
        if (kind == RecordKind.BriefLock)
        {
            return ReadBriefLock(from, out session);
        }

        LockGrant held = TakeGrant(ref from, out session, out Marks marks) with
        {
            Value = ValueContents.Copy(TakeBytes(ref from)),
            Range = marks.HasFlag(Marks.Range) ? TakeRange(ref from) : null,
        };
        RecordedLock entry = new(Take<ulong>(ref from), ResourceName.Create(TakeText(ref from)), held)
        {
            Parent = Take<ulong>(ref from),
            ValueSequence = Take<ulong>(ref from),
            Operations = Take<uint>(ref from),
            Owner = TakeText(ref from) is { Length: > 0 } owner ? owner : null,
            Conversion = marks.HasFlag(Marks.Conversion) ? TakeConversion(ref from) : null,
        };
        return WithMarks(entry, marks);
    }

    /// <summary>Whether the brief form says all of it, as it does of most locks.</summary>
    public static bool IsBrief(in RecordedLock entry) =>
        entry is { Parent: 0, ValueSequence: 0, Operations: <= ushort.MaxValue, Owner: null or "", Conversion: null }
        && entry.Held is { Value.IsNone: true, Range: null }
        && Ascii.IsValid(entry.Resource.Text);

    public static int BriefSizeOf(in RecordedLock entry) => BriefLockBytes + entry.Resource.Text.Length;

    public static void WriteBriefLock(Span<byte> to, ulong stamp, ulong session, in RecordedLock entry)
    {
        PutGrant(ref to, stamp, session, entry);
        Put(ref to, entry.Number);
        Put(ref to, (ushort)entry.Operations);
        Ascii.FromUtf16(entry.Resource.Text, to, out _);
    }

    private static RecordedLock ReadBriefLock(ReadOnlySpan<byte> from, out ulong session)
    {
        LockGrant held = TakeGrant(ref from, out session, out Marks marks);
        (ulong number, ushort operations) = (Take<ulong>(ref from), Take<ushort>(ref from));
        RecordedLock entry = new(number, ResourceName.Create(Encoding.ASCII.GetString(from)), held) { Operations = operations };
        return WithMarks(entry, marks);
    }

    private static void PutGrant(ref Span<byte> to, ulong stamp, ulong session, in RecordedLock entry)
    {
        Put(ref to, stamp);
        Put(ref to, session);
        Put(ref to, MarksOf(entry));
        Put(ref to, entry.Held.Mode);
        Put(ref to, entry.Held.Token.Value);
    }

    private static LockGrant TakeGrant(ref ReadOnlySpan<byte> from, out ulong session, out Marks marks)
    {
        from = from[sizeof(ulong)..];
        session = Take<ulong>(ref from);
        marks = Take<Marks>(ref from);
        return new(Take<LockMode>(ref from), new(Take<ulong>(ref from)), marks.HasFlag(Marks.Demoted))
        {
            IsValueValid = marks.HasFlag(Marks.ValueValid),
        };
    }

    private static RecordedLock WithMarks(RecordedLock entry, Marks marks) => entry with
    {
        IsPersistent = marks.HasFlag(Marks.Persistent),
        IsAdoption = marks.HasFlag(Marks.Adoption),
        HasNoticeTimeout = marks.HasFlag(Marks.NoticeTimeout),
    };

    private static Marks MarksOf(in RecordedLock entry) =>
        (entry.Held.Demoted ? Marks.Demoted : Marks.None)
        | (entry.Held.IsValueValid ? Marks.ValueValid : Marks.None)
        | (entry.IsPersistent ? Marks.Persistent : Marks.None)
        | (entry.IsAdoption ? Marks.Adoption : Marks.None)
        | (entry.HasNoticeTimeout ? Marks.NoticeTimeout : Marks.None)
        | (entry.Held.Range is null ? Marks.None : Marks.Range)
        | (entry.Conversion is null ? Marks.None : Marks.Conversion);

    private static RangeTerms TakeRange(ref ReadOnlySpan<byte> from) =>
        new(new LockRange(Take<ulong>(ref from), Take<ulong>(ref from)))
        {
            Family = Take<ulong>(ref from),
            Process = Take<int>(ref from),
        };

    private static RecordedConversion TakeConversion(ref ReadOnlySpan<byte> from) => new(
        Take<LockMode>(ref from),
        Take<LockFlags>(ref from),
        new WaitTerms(
            Owner: null, Take<int>(ref from), Take<long>(ref from) is > long.MinValue and var ticks ? new TimeSpan(ticks) : null),
        ValueContents.Copy(TakeBytes(ref from)));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Put<T>(ref Span<byte> to, T value)
        where T : unmanaged
    {
        MemoryMarshal.Write(to, in value);
        to = to[Unsafe.SizeOf<T>()..];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void PutBytes(ref Span<byte> to, scoped ReadOnlySpan<byte> bytes)
    {
        Put(ref to, (ushort)bytes.Length);
        bytes.CopyTo(to);
        to = to[bytes.Length..];
    }

    private static T Take<T>(scoped ref ReadOnlySpan<byte> from)
        where T : unmanaged
    {
        T value = MemoryMarshal.Read<T>(from);
        from = from[Unsafe.SizeOf<T>()..];
        return value;
    }

    private static ReadOnlySpan<byte> TakeBytes(scoped ref ReadOnlySpan<byte> from)
    {
        int length = Take<ushort>(ref from);
        ReadOnlySpan<byte> bytes = from[..length];
        from = from[length..];
        return bytes;
    }

    private static string TakeText(ref ReadOnlySpan<byte> from) => new(MemoryMarshal.Cast<byte, char>(TakeBytes(ref from)));
}
