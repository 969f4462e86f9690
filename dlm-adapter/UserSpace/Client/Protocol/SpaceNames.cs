using System.Buffers;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>Names of lock spaces, and patterns for them: a name, or the beginning of one followed by <c>*</c>.</summary>
internal static class SpaceNames
{
    public const string Rule = "1 to 64 characters of a-z 0-9 . _ -";

    private const int MaxLength = 64;
    private static readonly SearchValues<char> Allowed = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789._-");

    public static bool IsValid(string name) => name.Length is > 0 and <= MaxLength && !name.AsSpan().ContainsAnyExcept(Allowed);

    public static bool IsPattern(string pattern) => pattern == "*" || IsValid(pattern.EndsWith('*') ? pattern[..^1] : pattern);

    public static bool Matches(string pattern, string name) =>
        pattern.EndsWith('*') ? name.AsSpan().StartsWith(pattern.AsSpan(..^1), StringComparison.Ordinal) : pattern == name;
}
