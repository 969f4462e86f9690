namespace Cluster.Fencing;

/// <summary>The ways in which one UUID or serial number is written.</summary>
internal static class IdentitySpelling
{
    private const int UuidDigits = 32;

    /// <summary>The 32 digits of a UUID in capitals; null for any other text.</summary>
    public static string? Uuid(string text)
    {
        var digits = new string([.. text.Trim().Where(letter => letter is not ('-' or '{' or '}' or ':'))]);
        return digits.Length == UuidDigits && digits.All(char.IsAsciiHexDigit) ? digits.ToUpperInvariant() : null;
    }

    /// <summary>The value without differences of case and punctuation.</summary>
    public static string Plain(string text) => Uuid(text) ?? text.Trim().ToUpperInvariant();

    /// <summary>
    /// Every <see cref="Plain"/> form of the value. Either side may have written a UUID as RFC 4122 does, as SMBIOS stores it
    /// (the first three fields swapped), or as IPMI does (all bytes reversed).
    /// </summary>
    public static string[] All(string text)
    {
        if (Uuid(text) is not { } uuid)
        {
            return [Plain(text)];
        }

        return [uuid, Swapped(uuid), Reversed(uuid), Swapped(Reversed(uuid)), Reversed(Swapped(uuid))];
    }

    private static string Swapped(string uuid) =>
        Convert.ToHexString(new Guid(Convert.FromHexString(uuid)).ToByteArray(bigEndian: true));

    private static string Reversed(string uuid)
    {
        var bytes = Convert.FromHexString(uuid);
        Array.Reverse(bytes);
        return Convert.ToHexString(bytes);
    }
}
