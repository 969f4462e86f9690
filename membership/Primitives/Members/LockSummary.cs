using System.Globalization;
using System.Text;

namespace Cluster.Membership;

/// <summary>
/// The forms of a lock summary, which is a bitmap with the bit of every resource in which a member may hold a lock. The members
/// of a group agree on which bit a resource has. As text, the empty string means that there is no summary.
/// </summary>
public static class LockSummary
{
    /// <summary>The size of the bitmap.</summary>
    public const int Bytes = 4096;

    /// <summary>The text for a member that has ended, and may hold anything.</summary>
    public const string Anything = "*";

    private const char Mark = 's';

    /// <summary>The text of a bitmap. It lists the bits that are set if that is shorter.</summary>
    public static string Encode(ReadOnlySpan<byte> bitmap)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(bitmap.Length, Bytes);
        List<byte> listed = [];
        for (int at = 0; at < Bytes; at++)
        {
            for (int rest = bitmap[at]; rest != 0; rest &= rest - 1)
            {
                int bit = (at * 8) + int.TrailingZeroCount(rest);
                listed.Add((byte)(bit >> 8));
                listed.Add((byte)(bit & 0xFF));
            }
        }

        return Mark + (listed.Count < Bytes ? Convert.ToBase64String(listed.ToArray()) : Convert.ToBase64String(bitmap));
    }

    /// <summary>The bitmap of a text; null if it is none, so that the member may hold anything.</summary>
    public static byte[]? Decode(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (!text.StartsWith(Mark) || text.Length > 2 * Bytes)
        {
            return null;
        }

        byte[] read = new byte[Bytes];
        if (!Convert.TryFromBase64Chars(text.AsSpan(1), read, out int length) || length % 2 != 0)
        {
            return null;
        }

        if (length == Bytes)
        {
            return read;
        }

        byte[] bitmap = new byte[Bytes];
        for (int at = 0; at < length; at += 2)
        {
            int bit = (read[at] << 8) | read[at + 1];
            if (bit >= Bytes * 8)
            {
                return null;
            }

            bitmap[bit / 8] |= (byte)(1 << (bit % 8));
        }

        return bitmap;
    }

    /// <summary>What follows the bitmap in a member's file. Ids recur in another cluster, but keys don't.</summary>
    public static byte[] StampOf(MemberId member, string keyFingerprint) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"lock summary {member.Value} {keyFingerprint}"));
}
