using Cluster.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>
/// Writes what every lock at another member costs (its request, its grant, its release) and acknowledgements: the bytes that Protocol Buffers makes of
/// them, without its objects; also what <see cref="DirectoryCodec"/> knows. <see cref="BodyWriter"/> writes the rest.
/// </summary>
internal static class FrequentWriter
{
    /// <summary>How many bytes a message takes; null when it is none of these.</summary>
    public static int? LengthOf(LockMessage message)
    {
        int head = FieldWriter.LengthOf(1, message.Generation.Value)
            + FieldWriter.LengthOf(2, message.Sequence)
            + FieldWriter.LengthOf(3, message.Acknowledged);
        return message.Body switch
        {
            null => head,
            LockMessageBody.Request { Range: null, Repeats: 0 } request =>
                head + FieldWriter.LengthOfMessage(FrequentReader.Request, LengthOf(request)),
            LockMessageBody.Unlock { Value.IsNone: true } unlock => head + FieldWriter.LengthOfMessage(FrequentReader.Unlock, LengthOf(unlock)),
            LockMessageBody.Completed { Value.IsNone: true, Deadlock: null, Range: null, Obstacles: null, IsEarly: false }
                completed =>
                head + FieldWriter.LengthOfMessage(FrequentReader.Completed, LengthOf(completed)),
            { } other => head + DirectoryCodec.LengthOf(other),
        };
    }

    /// <summary>Writes a message that has a length by <see cref="LengthOf(LockMessage)"/>, into exactly so many bytes.</summary>
    public static void Write(LockMessage message, Span<byte> place)
    {
        var fields = new FieldWriter(place);
        fields.Write(1, message.Generation.Value);
        fields.Write(2, message.Sequence);
        fields.Write(3, message.Acknowledged);
        switch (message.Body)
        {
            case LockMessageBody.Request request:
                fields.BeginMessage(FrequentReader.Request, LengthOf(request));
                fields.Write(1, request.Resource.Text);
                fields.Write(2, request.Number);
                fields.Write(3, request.Operation);
                fields.Write(4, (uint)request.Mode);
                fields.Write(5, (uint)request.Flags);
                fields.Write(6, request.Parent);
                break;
            case LockMessageBody.Unlock unlock:
                fields.BeginMessage(FrequentReader.Unlock, LengthOf(unlock));
                fields.Write(1, unlock.Number);
                fields.Write(2, (uint)unlock.Flags);
                break;
            case LockMessageBody.Completed completed:
                fields.BeginMessage(FrequentReader.Completed, LengthOf(completed));
                fields.Write(1, completed.Number);
                fields.Write(2, completed.Operation);
                fields.Write(3, (uint)completed.Status);
                fields.Write(4, (uint)completed.Mode);
                fields.WriteFixed(5, completed.Token.Value);
                fields.Write(6, completed.Demoted ? 1UL : 0);
                fields.Write(9, completed.ValueSequence);
                fields.Write(10, completed.ValueNotValid ? 1UL : 0);
                break;
            case { } other:
                DirectoryCodec.Write(other, ref fields);
                break;
        }
    }

    private static int LengthOf(LockMessageBody.Request request) =>
        FieldWriter.LengthOf(1, request.Resource.Text)
        + FieldWriter.LengthOf(2, request.Number)
        + FieldWriter.LengthOf(3, request.Operation)
        + FieldWriter.LengthOf(4, (uint)request.Mode)
        + FieldWriter.LengthOf(5, (uint)request.Flags)
        + FieldWriter.LengthOf(6, request.Parent);

    private static int LengthOf(LockMessageBody.Unlock unlock) => FieldWriter.LengthOf(1, unlock.Number) + FieldWriter.LengthOf(2, (uint)unlock.Flags);

    private static int LengthOf(LockMessageBody.Completed completed) =>
        FieldWriter.LengthOf(1, completed.Number)
        + FieldWriter.LengthOf(2, completed.Operation)
        + FieldWriter.LengthOf(3, (uint)completed.Status)
        + FieldWriter.LengthOf(4, (uint)completed.Mode)
        + FieldWriter.LengthOfFixed(5, completed.Token.Value)
        + FieldWriter.LengthOf(6, completed.Demoted ? 1UL : 0)
        + FieldWriter.LengthOf(9, completed.ValueSequence)
        + FieldWriter.LengthOf(10, completed.ValueNotValid ? 1UL : 0);
}
