using System.Text;
using System.Text.RegularExpressions;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>A <c>target-pattern</c>: a POSIX extended regular expression that may match any part of a node's name.</summary>
internal static class PosixPattern
{
    private const int MaxLength = 256;

    private static readonly (string Name, string Members)[] s_classes =
    [
        ("[:digit:]", "0-9"), ("[:alpha:]", "A-Za-z"), ("[:alnum:]", "A-Za-z0-9"), ("[:lower:]", "a-z"), ("[:upper:]", "A-Z"),
        ("[:xdigit:]", "0-9A-Fa-f"), ("[:punct:]", @"._\-"),
    ];

    /// <summary>The pattern for node names; null if it is invalid, or uses what .NET would read differently.</summary>
    public static Regex? Compile(string pattern)
    {
        try
        {
            return pattern.Length <= MaxLength && Translate(pattern) is { } translated
                ? new Regex(translated, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant)
                : null;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    private static string? Translate(string pattern)
    {
        var result = new StringBuilder();
        for (int at = 0; at < pattern.Length; at++)
        {
            ReadOnlySpan<char> rest = pattern.AsSpan(at);

            // \d is a plain 'd' in POSIX, \< begins a word, +? is not lazy, and {,3} is a count.
            if (rest is ['(' or '+' or '}', '?', ..] or ['{', ',', ..] or ['\\'])
            {
                return null;
            }

            if (rest is ['\\', char escaped, ..])
            {
                if (escaped is '<' or '>' or '`' or '\'' || (char.IsLetterOrDigit(escaped) && escaped is not ('w' or 'b')))
                {
                    return null;
                }

                result.Append('\\').Append(pattern[++at]);
            }
            else if (rest[0] != '[')
            {
                result.Append(rest[0]);
            }
            else if (!AppendBracket(pattern, ref at, result))
            {
                return null;
            }
        }

        return result.ToString();
    }

    // Leaves the position on the closing bracket.
    private static bool AppendBracket(string pattern, ref int at, StringBuilder result)
    {
        string opening = pattern.AsSpan(at) is ['[', '^', ..] ? "[^" : "[";
        result.Append(opening);
        at += opening.Length;
        for (int first = at; at < pattern.Length; at++)
        {
            string rest = pattern[at..];
            if (rest[0] == ']' && at > first)
            {
                result.Append(']');
                return true;
            }

            if (rest is ['[', ':' or '.' or '=', ..])
            {
                (string name, string members) = Array.Find(
                    s_classes, each => rest.StartsWith(each.Name, StringComparison.Ordinal));
                if (name is null)
                {
                    return false;
                }

                result.Append(members);
                at += name.Length - 1;
            }
            else
            {
                result.Append(rest[0] is '\\' or '[' or ']' ? "\\" : "").Append(rest[0]);
            }
        }

        return false;
    }
}
