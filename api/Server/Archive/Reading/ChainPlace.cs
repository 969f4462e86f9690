using System.Globalization;
using Cluster.Api.Archive.Records;

namespace Cluster.Api.Archive.Reading;

/// <summary>How far a check of the chain has got. Written as the row's number, a hyphen, and the hash in hexadecimal.</summary>
/// <param name="Row">The last row that was found good.</param>
/// <param name="Hash">Its hash.</param>
public sealed record ChainPlace(long Row, ReadOnlyMemory<byte> Hash)
{
    /// <summary>Reads the written form; null when it is none.</summary>
    public static ChainPlace? Parse(string text)
    {
        string[] parts = text.Split('-');
        return parts.Length == 2 && parts[1].Length == 2 * ChainHash.Bytes && parts[1].All(char.IsAsciiHexDigitLower)
            && long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out long row)
            ? new ChainPlace(row, Convert.FromHexString(parts[1]))
            : null;
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Row}-{Convert.ToHexStringLower(Hash.Span)}");
}
