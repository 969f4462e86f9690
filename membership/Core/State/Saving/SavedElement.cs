using Google.Protobuf;

namespace Cluster.Membership;

/// <summary>
/// One element of a repeated message field as it stands on the wire: tag, length, message. What never changes again is written out once and then
/// only copied, so that saving a long history holds nobody up.
/// </summary>
internal static class SavedElement
{
    /// <summary>The bytes of an element of field <paramref name="field"/>.</summary>
    public static byte[] Of(int field, IMessage message)
    {
        int length = message.CalculateSize();
        (byte[] bytes, CodedOutputStream output) = Begin(field, length, room: length);
        output.WriteRawMessage(message);
        output.CheckNoSpaceLeft();
        return bytes;
    }

    /// <summary>What comes before the <paramref name="length"/> bytes of a message that is an element of field <paramref name="field"/>.</summary>
    public static byte[] Head(int field, int length) => Begin(field, length, room: 0).Bytes;

    private static (byte[] Bytes, CodedOutputStream Output) Begin(int field, int length, int room)
    {
        uint tag = WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited);
        byte[] bytes = new byte[CodedOutputStream.ComputeUInt32Size(tag) + CodedOutputStream.ComputeLengthSize(length) + room];
        CodedOutputStream output = new(bytes);
        output.WriteTag(tag);
        output.WriteLength(length);
        return (bytes, output);
    }
}
