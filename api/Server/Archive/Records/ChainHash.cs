using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Cluster.Api.Archive.Records;

/// <summary>
/// The hash of a row: SHA-256 over the hash of the row before and everything that the row says. Each value is preceded by its length, so that no two rows have the same bytes.
/// </summary>
internal static class ChainHash
{
    public const int Bytes = SHA256.HashSizeInBytes;

    /// <summary>What the first row of an archive follows.</summary>
    public static byte[] First(Guid archive) => SHA256.HashData(Encoding.UTF8.GetBytes($"clusterd archive {archive:D}"));

    public static byte[] Next(ReadOnlySpan<byte> previous, long row, HistoryRecord record)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(previous);
        Append(hash, row);
        Append(hash, (long)record.Position.Event.Index);
        Append(hash, record.Position.Event.Ordinal);
        Append(hash, record.Position.Part);
        Append(hash, record.AtUnixMs);
        Append(hash, record.Kind);
        Append(hash, record.Facts.Nodes);
        Append(hash, record.Facts.Who);
        Append(hash, record.Facts.Operation ?? 0);
        Append(hash, record.Facts.Evidence ?? "");
        Append(hash, record.IsListed ? 1 : 0);
        Append(hash, record.Facts.Words);
        Append(hash, record.Document);
        return hash.GetHashAndReset();
    }

    private static void Append(IncrementalHash hash, IReadOnlyList<string> values)
    {
        Append(hash, values.Count);
        foreach (string value in values)
        {
            Append(hash, value);
        }
    }

    private static void Append(IncrementalHash hash, string value)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(value);
        Append(hash, bytes.Length);
        hash.AppendData(bytes);
    }

    private static void Append(IncrementalHash hash, long value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        hash.AppendData(bytes);
    }
}
