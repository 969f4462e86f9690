using System.Text;
using Cluster.Protobuf;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>
/// Reads the messages of <see cref="PlainWriter"/> from one connection. It returns null for anything else, such as a field that
/// it does not know or a text that is not ASCII, and the generated code then reads or rejects that. A message that it returns is
/// good until the next call, except for its texts and its <see cref="Held"/>.
/// </summary>
internal sealed class PlainReader
{
    // The kinds of value that follow a field's tag.
    private const int Fixed = 1;
    private const int Delimited = 2;

    private ClientMessage? _take;
    private ClientMessage? _release;
    private ServerMessage? _granted;

    public ClientMessage? TryReadRequest(ReadOnlySpan<byte> bytes) => KindOf(bytes, out ReadOnlySpan<byte> body) switch
    {
        (ClientMessage.TakeLockFieldNumber << 3) | Delimited => TryReadTake(body),
        (ClientMessage.ReleaseLockFieldNumber << 3) | Delimited => TryReadRelease(body),
        _ => null,
    };

    public ServerMessage? TryReadAnswer(ReadOnlySpan<byte> bytes)
    {
        if (KindOf(bytes, out ReadOnlySpan<byte> body) != ((ServerMessage.GrantedFieldNumber << 3) | Delimited))
        {
            return null;
        }

        FieldReader fields = new(body);
        if (!fields.TrySkip(Granted.LockFieldNumber << 3) || !fields.TryRead(out ulong number)
            || !fields.TrySkip((Granted.HeldFieldNumber << 3) | Delimited) || !fields.TryRead(out ReadOnlySpan<byte> inner)
            || !fields.IsAtEnd || TryReadHeld(inner) is not { } held)
        {
            return null;
        }

        Granted granted = (_granted ??= new() { Granted = new() }).Granted;
        (granted.Lock, granted.Held) = (number, held);
        return _granted;
    }

    // The tag of a message's only field; 0 if it has others.
    private static ulong KindOf(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> body)
    {
        FieldReader fields = new(bytes);
        body = default;
        return fields.TryRead(out ulong tag) && fields.TryRead(out body) && fields.IsAtEnd ? tag : 0;
    }

    private static Held? TryReadHeld(ReadOnlySpan<byte> bytes)
    {
        FieldReader fields = new(bytes);
        ulong token = 0, seal = 0;
        return fields.TrySkip(Held.ModeFieldNumber << 3) && fields.TryRead(out uint mode)
            && (!fields.TrySkip(Held.TokenFieldNumber << 3) || fields.TryRead(out token))
            && (!fields.TrySkip((Held.SealFieldNumber << 3) | Fixed) || fields.TryReadFixed(out seal))
            && fields.IsAtEnd
                ? new Held { Mode = (Mode)mode, Token = token, Seal = seal }
                : null;
    }

    private static bool TryReadText(scoped ref FieldReader fields, out ReadOnlySpan<byte> text) =>
        fields.TryRead(out text) && Ascii.IsValid(text);

    private ClientMessage? TryReadTake(ReadOnlySpan<byte> bytes)
    {
        FieldReader fields = new(bytes);
        ReadOnlySpan<byte> owner = default;
        uint flags = 0;
        if (!fields.TrySkip(TakeLock.LockFieldNumber << 3) || !fields.TryRead(out ulong number)
            || !fields.TrySkip((TakeLock.ResourceFieldNumber << 3) | Delimited) || !TryReadText(ref fields, out var resource)
            || !fields.TrySkip(TakeLock.ModeFieldNumber << 3) || !fields.TryRead(out uint mode)
            || (fields.TrySkip(TakeLock.FlagsFieldNumber << 3) && !fields.TryRead(out flags))
            || (fields.TrySkip((TakeLock.OwnerFieldNumber << 3) | Delimited) && !TryReadText(ref fields, out owner))
            || !fields.IsAtEnd)
        {
            return null;
        }

        TakeLock take = (_take ??= new() { TakeLock = new() }).TakeLock;
        (take.Lock, take.Resource, take.Mode, take.Flags) = (number, Encoding.Latin1.GetString(resource), (Mode)mode, flags);

        // A client's locks mostly have one owner, and then share its name.
        if (!Ascii.Equals(owner, take.Owner))
        {
            take.Owner = Encoding.Latin1.GetString(owner);
        }

        return _take;
    }

    private ClientMessage? TryReadRelease(ReadOnlySpan<byte> bytes)
    {
        FieldReader fields = new(bytes);
        if (!fields.TrySkip(ReleaseLock.LockFieldNumber << 3) || !fields.TryRead(out ulong number) || !fields.IsAtEnd)
        {
            return null;
        }

        (_release ??= new() { ReleaseLock = new() }).ReleaseLock.Lock = number;
        return _release;
    }
}
