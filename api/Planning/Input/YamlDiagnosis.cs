using System.Text.RegularExpressions;

namespace Cluster.Api.Planning.Input;

/// <summary>
/// Finds the line and the cause of the mistakes that people make in YAML. It is no parser: it only explains a text that the
/// parser has refused. It repeats nothing of the text, which may hold a secret.
/// </summary>
internal sealed partial class YamlDiagnosis
{
    public const string InvisibleCharacter = "has a no-break space or another invisible character; replace it with a space";
    public const string UnquotedIpv6 = "an IPv6 address in brackets must be quoted, as in \"[fd00::1]:7100\"";

    private readonly Stack<(char Bracket, int Line)> _open = new();
    private (char Mark, int Line)? _quote;
    private int _blockIndent = int.MaxValue;

    /// <summary>Why a text is not meant as YAML at all; null if it may be.</summary>
    public static (int Line, string Cause)? OtherFormat(string text)
    {
        if (text.IndexOf('\0', StringComparison.Ordinal) is >= 0 and int zero)
        {
            return (LineOf(zero), "has a NUL byte, so it is binary or damaged; name a YAML file");
        }

        if (Corosync().Match(text) is { Success: true } section)
        {
            return (LineOf(section.Index), "is a corosync.conf, not YAML; 'clusterctl import' converts it");
        }

        ReadOnlySpan<char> start = text.AsSpan().TrimStart();
        return start.StartsWith("<?xml") || start.StartsWith("<cib")
            ? (1, "is XML, not YAML; 'clusterctl import' converts a Pacemaker CIB")
            : start.StartsWith("-----BEGIN ") ? (1, "is a certificate or key in PEM, not YAML") : null;

        int LineOf(int index) => text.AsSpan(0, index).Count('\n') + 1;
    }

    /// <summary>The first likely mistake; null if none is found.</summary>
    public static (int Line, string Cause)? FirstMistake(string text)
    {
        var diagnosis = new YamlDiagnosis();
        string[] lines = text.Split(["\r\n", "\n", "\r"], StringSplitOptions.None);
        for (int at = 0; at < lines.Length; at++)
        {
            if (diagnosis.Look(lines[at], at + 1) is { } mistake)
            {
                return mistake;
            }
        }

        return diagnosis.Unclosed();
    }

    private (int Line, string Cause)? Unclosed() =>
        _quote is { } quote ? (quote.Line, $"the quote {quote.Mark} that opens here is not closed")
        : _open.TryPeek(out (char Bracket, int Line) top) ? (top.Line, $"the bracket {top.Bracket} that opens here is not closed")
        : null;

    private (int Line, string Cause)? Look(string line, int number)
    {
        int indent = line.AsSpan().IndexOfAnyExcept(' ');
        ReadOnlySpan<char> content = line.AsSpan().TrimStart(" \t");
        if (content.IsEmpty || indent > _blockIndent || (_quote is null && content[0] == '#'))
        {
            return null;
        }

        _blockIndent = int.MaxValue;
        if (_quote is null && _open.Count == 0)
        {
            string? cause = line[indent] == '\t' ? "is indented with a tab; YAML allows only spaces"
                : IniLine().IsMatch(content) ? "is INI or TOML syntax, not YAML; write 'key: value'"
                : NoSpace().IsMatch(content) ? "has no space after the colon; write 'key: value'"
                : content.StartsWith("//") || content[0] == ';' ? "is not a YAML comment; begin it with #"
                : content.StartsWith("```") ? "is the fence of a Markdown code block; remove it"
                : content.StartsWith("<<<<<<<") ? "is the marker of a merge conflict; resolve it"
                : null;
            if (cause is not null)
            {
                return (number, cause);
            }
        }

        return Tokens(line, number, indent);
    }

    private (int Line, string Cause)? Tokens(string line, int number, int indent)
    {
        // Quotes and brackets count only where a value begins.
        bool begins = true;
        for (int at = 0; at < line.Length; at++)
        {
            char next = at + 1 < line.Length ? line[at + 1] : ' ';
            bool inFlow = _open.Count > 0;
            switch (line[at])
            {
                case '\\' when _quote is { Mark: '"' }:
                    if (!"0abtnvfre \"/\\N_LPxuU\t".Contains(next, StringComparison.Ordinal))
                    {
                        return (number, "has a backslash in double quotes; use single quotes, or write two backslashes");
                    }

                    at++;
                    break;
                case '\'' when _quote is { Mark: '\'' } && next == '\'':
                    at++;
                    break;
                case var mark when mark == _quote?.Mark:
                    if (line.AsSpan(at + 1).TrimStart(" \t") is not ([] or ['#' or ',' or ':' or ']' or '}', ..]))
                    {
                        // It opens the next quoted value.
                        return Unclosed();
                    }

                    (_quote, begins) = (null, next == ':');
                    break;
                case var _ when _quote is not null:
                case ' ' or '\t':
                case '-' or '?' when begins && next == ' ':
                    break;
                case '#' when at == 0 || line[at - 1] is ' ' or '\t':
                    return null;
                case '\u00A0':
                    return (number, InvisibleCharacter);
                case '"' or '\'' when begins:
                    _quote = (line[at], number);
                    break;
                case '[' when (begins || inFlow) && Ipv6().IsMatch(line.AsSpan(at)):
                    return (number, UnquotedIpv6);
                case '[' or '{' when begins || inFlow:
                    _open.Push((line[at], number));
                    begins = true;
                    break;
                case ']' or '}' when inFlow:
                    if (_open.Peek().Bracket != (line[at] == ']' ? '[' : '{'))
                    {
                        return Unclosed();
                    }

                    _open.Pop();
                    begins = false;
                    break;
                case ',' when inFlow:
                case ':' when begins || next is ' ' or '\t':
                    begins = true;
                    break;
                case '&' or '!' when begins:
                    at = line.IndexOf(' ', at) is > 0 and int space ? space : line.Length;
                    break;
                case '|' or '>' when begins && !inFlow:
                    _blockIndent = indent;
                    return null;
                default:
                    begins = false;
                    break;
            }
        }

        return null;
    }

    [GeneratedRegex(@"^(totem|nodelist|quorum|logging)[ \t]*\{[ \t]*\r?$|^(totem|nodelist)[ \t]*\{", RegexOptions.Multiline)]
    private static partial Regex Corosync();

    [GeneratedRegex(@"^([A-Za-z][\w.-]*[ \t]*=|\[[A-Za-z][\w.]*\]$)")]
    private static partial Regex IniLine();

    [GeneratedRegex(@"^[A-Za-z]\w*:[^\s:]")]
    private static partial Regex NoSpace();

    [GeneratedRegex(@"^\[[0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{1,44}(%[\w.]{1,16})?\]:[0-9]")]
    private static partial Regex Ipv6();
}
