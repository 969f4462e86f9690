using System.Text;

namespace Cluster.Manual.Tests;

/// <summary>Finds the string literals of a C# file: ordinary, verbatim, raw, interpolated and nested ones.</summary>
internal sealed class SourceStrings
{
    /// <summary>Stands for a hole of an interpolated string, whose code is not text.</summary>
    public const string Hole = "{}";

    private readonly List<(int Line, string Text)> _found = [];
    private readonly string _source;
    private int _at;

    private SourceStrings(string source) => _source = source;

    public static IReadOnlyList<(int Line, string Text)> Of(string source)
    {
        var reader = new SourceStrings(source);
        reader.ReadCode(isHole: false);
        return reader._found;
    }

    private void ReadCode(bool isHole)
    {
        int depth = 0;
        while (_at < _source.Length)
        {
            if (Take("//"))
            {
                SkipPast("\n");
            }
            else if (Take("/*"))
            {
                SkipPast("*/");
            }
            else if (Take("'"))
            {
                _at += _source[_at] == '\\' ? 2 : 1;
                SkipPast("'");
            }
            else if (_source.AsSpan(_at).TrimStart("$@") is ['"', ..])
            {
                ReadString();
            }
            else
            {
                depth += _source[_at++] switch { '{' => 1, '}' => -1, _ => 0 };
                if (isHole && depth < 0)
                {
                    return;
                }
            }
        }
    }

    private void ReadString()
    {
        int line = _source.AsSpan(0, _at).Count('\n') + 1;
        string prefix = _source[_at.._source.IndexOf('"', _at)];
        _at += prefix.Length;
        int dollars = prefix.Count(each => each == '$');
        bool isVerbatim = prefix.Contains('@', StringComparison.Ordinal);
        int quotes = _source.Length - _at - _source.AsSpan(_at).TrimStart('"').Length;
        bool isRaw = quotes >= 3 && !isVerbatim;
        string delimiter = new('"', isRaw ? quotes : 1);
        string holeStart = new('{', dollars);
        _at += delimiter.Length;

        var text = new StringBuilder();
        while (true)
        {
            if (isVerbatim && Take("\"\""))
            {
                text.Append('"');
            }
            else if (Take(delimiter))
            {
                break;
            }
            else if (!isVerbatim && !isRaw && Take("\\"))
            {
                char escaped = _source[_at++];
                text.Append(char.IsLetter(escaped) ? ' ' : escaped);
            }
            else if (dollars > 0 && !isRaw && Take("{{"))
            {
                text.Append('{');
            }
            else if (dollars > 0 && Take(holeStart))
            {
                ReadCode(isHole: true);
                _at += dollars - 1;
                text.Append(Hole);
            }
            else
            {
                text.Append(_source[_at++]);
            }
        }

        _found.Add((line, text.ToString()));
    }

    private bool Take(string text)
    {
        bool isNext = _source.AsSpan(_at).StartsWith(text, StringComparison.Ordinal);
        _at += isNext ? text.Length : 0;
        return isNext;
    }

    private void SkipPast(string text)
    {
        int found = _source.IndexOf(text, _at, StringComparison.Ordinal);
        _at = found < 0 ? _source.Length : found + text.Length;
    }
}
