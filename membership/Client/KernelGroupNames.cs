using System.Security.Cryptography;
using System.Text;

namespace Cluster.Client;

/// <summary>
/// Fits the kernel's names, which may have any character, into the rule for groups. Nodes of different releases must come to the
/// same name, so this never changes. A collision only refuses a join: the cluster compares the full names.
/// </summary>
internal static class KernelGroupNames
{
    private const int MaxLength = 64;
    private const int HashBytes = 8;

    public static string Of(string name)
    {
        if (name.Length is > 0 and <= MaxLength && name.All(IsAllowed))
        {
            return name;
        }

        string readable = string.Concat(name.Take(MaxLength - 1 - (2 * HashBytes)).Select(Readable));
        return $"{readable}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, HashBytes)}";
    }

    private static char Readable(char c) => char.IsAsciiLetterUpper(c) ? char.ToLowerInvariant(c) : IsAllowed(c) ? c : '_';

    private static bool IsAllowed(char c) => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '.' or '_' or '-';
}
