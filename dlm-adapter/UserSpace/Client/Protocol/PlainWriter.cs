using Cluster.Protobuf;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>
/// Writes the three messages of a plain lock, which has no parent, range, value or terms: its request, its grant and its release.
/// The bytes are those of the generated code, which takes longer. <see cref="PlainReader"/> reads them.
/// </summary>
internal static class PlainWriter
{
    /// <summary>The room that each method needs.</summary>
    public const int MaxBytes = 256;

    /// <summary>Returns the length; 0 if the message is left to the generated code.</summary>
    public static int TryWrite(ClientMessage message, Span<byte> place) => message.KindCase switch
    {
        ClientMessage.KindOneofCase.TakeLock => TryWrite(message.TakeLock, place),
        ClientMessage.KindOneofCase.ReleaseLock => TryWrite(message.ReleaseLock, place),
        _ => 0,
    };

    /// <summary>Writes a <see cref="Held"/> without its seal, and returns the length.</summary>
    public static int WriteHeld(Mode mode, ulong token, Span<byte> place)
    {
        FieldWriter fields = new(place);
        fields.Write(Held.ModeFieldNumber, (ulong)mode);
        fields.Write(Held.TokenFieldNumber, token);
        return place.Length - fields.Room;
    }

    /// <summary>Writes a <see cref="ServerMessage"/> around the bytes of <see cref="WriteHeld"/>. Returns the length.</summary>
    public static int WriteGranted(ulong number, ReadOnlySpan<byte> held, ulong seal, Span<byte> place)
    {
        int heldBytes = held.Length + FieldWriter.LengthOfFixed(Held.SealFieldNumber, seal);
        int bytes = FieldWriter.LengthOf(Granted.LockFieldNumber, number)
            + FieldWriter.LengthOfMessage(Granted.HeldFieldNumber, heldBytes);
        FieldWriter fields = new(place);
        fields.BeginMessage(ServerMessage.GrantedFieldNumber, bytes);
        fields.Write(Granted.LockFieldNumber, number);
        fields.BeginMessage(Granted.HeldFieldNumber, heldBytes);
        fields.Copy(held);
        fields.WriteFixed(Held.SealFieldNumber, seal);
        return place.Length - fields.Room;
    }

    private static int TryWrite(TakeLock take, Span<byte> place)
    {
        if (take is not { Deadlock: null, Parent: 0, Range: null, NoNoticeTimeout: false, FormerProcess: 0 })
        {
            return 0;
        }

        int bytes = FieldWriter.LengthOf(TakeLock.LockFieldNumber, take.Lock)
            + FieldWriter.LengthOf(TakeLock.ResourceFieldNumber, take.Resource)
            + FieldWriter.LengthOf(TakeLock.ModeFieldNumber, (ulong)take.Mode)
            + FieldWriter.LengthOf(TakeLock.FlagsFieldNumber, take.Flags)
            + FieldWriter.LengthOf(TakeLock.OwnerFieldNumber, take.Owner);
        if (FieldWriter.LengthOfMessage(ClientMessage.TakeLockFieldNumber, bytes) > MaxBytes)
        {
            return 0;
        }

        FieldWriter fields = new(place);
        fields.BeginMessage(ClientMessage.TakeLockFieldNumber, bytes);
        fields.Write(TakeLock.LockFieldNumber, take.Lock);
        fields.Write(TakeLock.ResourceFieldNumber, take.Resource);
        fields.Write(TakeLock.ModeFieldNumber, (ulong)take.Mode);
        fields.Write(TakeLock.FlagsFieldNumber, take.Flags);
        fields.Write(TakeLock.OwnerFieldNumber, take.Owner);
        return place.Length - fields.Room;
    }

    private static int TryWrite(ReleaseLock release, Span<byte> place)
    {
        if (release is not { Flags: 0, Value.IsEmpty: true })
        {
            return 0;
        }

        int bytes = FieldWriter.LengthOf(ReleaseLock.LockFieldNumber, release.Lock);
        FieldWriter fields = new(place);
        fields.BeginMessage(ClientMessage.ReleaseLockFieldNumber, bytes);
        fields.Write(ReleaseLock.LockFieldNumber, release.Lock);
        return place.Length - fields.Room;
    }
}
