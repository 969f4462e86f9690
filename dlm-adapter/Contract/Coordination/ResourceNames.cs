using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Cluster.Locks.Contract.Coordination;

/// <summary>Resource names for names of any length. All versions must agree on them, so they never change.</summary>
public static class ResourceNames
{
    private const char Separator = '#';
    private const int MaxPartLength = 15;
    private const int KeptLength = 14;
    private const int HashBytes = 24;

    /// <summary>
    /// The name itself if it is a valid resource name without '#'. Otherwise its beginning, "##", and 192 bits of its SHA-256.
    /// </summary>
    public static string For(string name) => Fit(name, ResourceName.MaxBytes);

    /// <summary>One of the resources behind an election or a semaphore: "name#part".</summary>
    internal static string For(string name, string part) =>
        $"{Fit(name, ResourceName.MaxBytes - MaxPartLength - 1)}{Separator}{part}";

    private static string Fit(string name, int maxBytes)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (ResourceName.TryCreate(name, out _) && !name.Contains(Separator) && Encoding.UTF8.GetByteCount(name) <= maxBytes)
        {
            return name;
        }

        // Of the UTF-16 code units: UTF-8 would make all lone surrogates the same.
        byte[] hash = SHA256.HashData(MemoryMarshal.AsBytes(name.AsSpan()));
        string kept = string.Concat(
            name.Take(KeptLength).Select(each => each is >= ' ' and <= '~' and not Separator ? each : '_'));
        return $"{kept}{Separator}{Separator}{Base64Url.EncodeToString(hash.AsSpan(0, HashBytes))}";
    }
}
