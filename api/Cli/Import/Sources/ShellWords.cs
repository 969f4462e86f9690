using System.Text;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>A word of a shell command.</summary>
/// <param name="Text">Without its quotes.</param>
/// <param name="Raw">As it is written.</param>
/// <param name="IsExpanded">Whether a shell would replace a variable or a command in it.</param>
/// <param name="Place">Where it begins.</param>
internal sealed record ShellWord(string Text, string Raw, bool IsExpanded, Place Place);

/// <summary>Splits a script into commands and words, as a POSIX shell does. Nothing is expanded or run.</summary>
internal sealed class ShellWords(SourceText source)
{
    private readonly string _text = source.Text;
    private int _at;
    private int _line = 1;

    private Place Here => source.Place with { Line = _line };

    private bool IsAtContinuation => _text.AsSpan(_at).StartsWith("\\\n", StringComparison.Ordinal);

    public IEnumerable<List<ShellWord>> Commands()
    {
        List<ShellWord> words = [];
        while (_at <= _text.Length)
        {
            if (_at == _text.Length || _text[_at] is '\n' or ';')
            {
                Next();
                if (words.Count > 0)
                {
                    yield return words;
                    words = [];
                }
            }
            else if (_text[_at] == '#')
            {
                _at = _text.IndexOf('\n', _at) is >= 0 and var end ? end : _text.Length;
            }
            else if (_text[_at] is ' ' or '\t')
            {
                Next();
            }
            else if (IsAtContinuation)
            {
                Next();
                Next();
            }
            else
            {
                words.Add(Word());
            }
        }
    }

    private char Next()
    {
        char next = _at < _text.Length ? _text[_at] : '\0';
        _at++;
        _line += next == '\n' ? 1 : 0;
        return next;
    }

    private ShellWord Word()
    {
        (int start, Place place) = (_at, Here);
        var word = new StringBuilder();
        char? quote = null;
        bool isExpanded = false;
        while (_at < _text.Length && (quote is not null || _text[_at] is not (' ' or '\t' or '\n' or ';')))
        {
            char next = Next();
            if (next == quote || (quote is null && next is '\'' or '"'))
            {
                quote = quote is null ? next : null;
            }
            else if (next == '\\' && quote != '\'')
            {
                // Passing over it would cut the command short, and lose the parameters on the following lines.
                if (_at == _text.Length
                    || (quote is null && _text[_at] != '\n' && _text.AsSpan(_at).TrimStart(" \t") is ['\n', ..]))
                {
                    throw Here.Error("nothing but a new line of the command may follow the '\\' at the end of this line.");
                }

                char escaped = Next();
                word.Append(quote is not null && escaped is not ('\n' or '$' or '`' or '"' or '\\') ? "\\" : "");
                word.Append(escaped == '\n' ? "" : escaped.ToString());
            }
            else
            {
                isExpanded |= quote != '\'' && next is '$' or '`';
                word.Append(next);
            }
        }

        return quote is null
            ? new ShellWord(word.ToString(), _text[start.._at], isExpanded, place)
            : throw place.Error("a quote is never closed. Check that the file is complete.");
    }
}
