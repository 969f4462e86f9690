using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Cluster.Fencing.PlugIns.Protocol;

/// <summary>One message on a pipe: its length in four bytes, the lowest first, then JSON.</summary>
internal static class Frame
{
    /// <summary>The longest message. Nobody has so much to say, and whoever reads must not be made to keep more.</summary>
    public const int LongestBytes = 4 * 1024 * 1024;

    private const int LengthBytes = 4;

    /// <summary>A message as it goes over the pipe.</summary>
    /// <exception cref="InvalidDataException">It is longer than <see cref="LongestBytes"/>.</exception>
    /// <exception cref="JsonException">Something is missing that must be there.</exception>
    public static byte[] Of<T>(T message, JsonTypeInfo<T> type)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(message, type);
        if (json.Length > LongestBytes)
        {
            throw new InvalidDataException($"A message of {json.Length} bytes exceeds the limit of {LongestBytes}.");
        }

        var frame = new byte[LengthBytes + json.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, json.Length);
        json.CopyTo(frame, LengthBytes);
        return frame;
    }

    /// <summary>Waits for the next message; null when the other side has ended.</summary>
    /// <exception cref="InvalidDataException">What came is no message.</exception>
    public static T? Read<T>(Stream stream, JsonTypeInfo<T> type)
        where T : class
    {
        Span<byte> length = stackalloc byte[LengthBytes];
        if (stream.ReadAtLeast(length, LengthBytes, throwOnEndOfStream: false) < LengthBytes)
        {
            return null;
        }

        int bytes = BinaryPrimitives.ReadInt32LittleEndian(length);
        if (bytes is <= 0 or > LongestBytes)
        {
            throw new InvalidDataException($"A message has an invalid length of {bytes} bytes.");
        }

        var json = new byte[bytes];
        if (stream.ReadAtLeast(json, bytes, throwOnEndOfStream: false) < bytes)
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new InvalidDataException("A message is empty.");
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            // Without the error's own words, which may quote the message.
            throw new InvalidDataException("A message can't be parsed.");
        }
    }
}
