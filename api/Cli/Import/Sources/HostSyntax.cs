using System.Text;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>An entry of a host map. The value is null if the entry has no separator, which makes Pacemaker ignore it.</summary>
/// <param name="Host">The node's name.</param>
/// <param name="Value">What the device calls the node.</param>
/// <param name="IsAmbiguous">Whether it has a second separator. Pacemaker's releases split such an entry differently.</param>
internal sealed record HostMapEntry(string Host, string? Value, bool IsAmbiguous);

/// <summary>The syntax of <c>pcmk_host_list</c> and <c>pcmk_host_map</c>.</summary>
internal static class HostSyntax
{
    /// <summary>Names are separated by white space, commas, semicolons, or the two characters <c>\n</c>.</summary>
    public static string[] List(string? text) =>
        (text ?? "").Split([" ", "\t", "\n", ",", ";", "\\n"], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Entries are separated by semicolons, spaces or tabs, and a name from its value by <c>:</c> or <c>=</c>. A backslash
    /// escapes the next character; Pacemaker removes every backslash, an escaped one too.
    /// </summary>
    public static IEnumerable<HostMapEntry> Map(string? text)
    {
        var part = new StringBuilder();
        string? host = null;
        bool isAmbiguous = false;
        bool isEscaped = false;
        foreach (char next in $"{text} ;")
        {
            if (isEscaped || next == '\\')
            {
                part.Append(next == '\\' ? "" : next.ToString());
                isEscaped = !isEscaped;
            }
            else if (next is ';' or ' ' or '\t')
            {
                if (host is not null || part.Length > 0)
                {
                    yield return new HostMapEntry(host ?? part.ToString(), host is null ? null : part.ToString(), isAmbiguous);
                }

                (host, isAmbiguous) = (null, false);
                part.Clear();
            }
            else if (next is ':' or '=' && host is null)
            {
                host = part.ToString();
                part.Clear();
            }
            else
            {
                isAmbiguous |= next is ':' or '=';
                part.Append(next);
            }
        }
    }

    /// <summary>Writes a value so that <see cref="Map"/> reads it back.</summary>
    public static string Escaped(string value) =>
        string.Concat(value.Select(each => each is ';' or ' ' or '\t' or ':' or '=' ? $"\\{each}" : each.ToString()));
}
