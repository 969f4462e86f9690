using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Planning.Input;

/// <summary>
/// A strict reader of one YAML mapping: each key is asked for by name, and <see cref="Close"/> reports every other one.
/// Values never appear in messages of keys that may hold secrets; those are read by <see cref="StringMap"/>.
/// </summary>
public sealed class YamlMap
{
    private const string Milliseconds = "Ms";

    private readonly Dictionary<string, (Mark At, YamlNode Value)> _all = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _allowed = new(StringComparer.Ordinal);
    private readonly HashSet<string> _durations = new(StringComparer.Ordinal);
    private readonly HashSet<string> _misshapen = new(StringComparer.Ordinal);
    private readonly ConfigErrors _errors;
    private readonly string _path;
    private readonly Mark _start;
    private readonly bool _isMisshapen;

    public YamlMap(YamlNode? node, string path, ConfigErrors errors)
        : this(node, path, errors, node?.Start ?? Mark.Empty)
    {
    }

    private YamlMap(YamlNode? node, string path, ConfigErrors errors, Mark start)
    {
        (_errors, _path, _start) = (errors, path, start);
        if (node is YamlMappingNode mapping)
        {
            foreach ((YamlNode key, YamlNode value) in mapping.Children)
            {
                _all[((YamlScalarNode)key).Value!] = (key.Start, value);
            }
        }
        else if (node is not null)
        {
            _isMisshapen = true;
            errors.Add(node.Start, path, "must be a mapping ('key: value' lines, with a space after the colon)");
        }
    }

    public bool Has(string name) => _all.ContainsKey(name);

    public string Key(string name) => _path.Length == 0 ? name : $"{_path}.{name}";

    /// <summary>Where a key stands, or where the mapping begins when it is not there.</summary>
    public Mark At(string name) =>
        _all.TryGetValue(name, out (Mark At, YamlNode) found) || _all.TryGetValue(name + Milliseconds, out found)
            ? found.At
            : _start;

    /// <summary>Where an element of the list under a key stands.</summary>
    public Mark At(string name, int index) =>
        _all.GetValueOrDefault(name).Value is YamlSequenceNode list ? list.Children[index].Start : At(name);

    /// <summary>An error of a key, unless it only follows from the wrong shape that was reported for it.</summary>
    public void Error(string name, string problem) => Error(name, At(name), problem);

    /// <summary>The same at another place, such as an element's.</summary>
    public void Error(string name, Mark at, string problem)
    {
        if (!_isMisshapen && !_misshapen.Contains(name))
        {
            _errors.Add(at, Key(name), problem);
        }
    }

    /// <summary>Only a warning if <see cref="ConfigErrors.IsInUse"/>: the caller keeps the value.</summary>
    public void ErrorUnlessInUse(string name, string problem, Mark? at = null) =>
        _errors.AddUnlessInUse(at ?? At(name), Key(name), problem);

    /// <summary>An error at a key's line, in a text that names the key itself.</summary>
    public void ErrorAt(string name, string text) => _errors.Add(At(name), text);

    public void Warn(string name, string problem) => _errors.Warn(At(name), Key(name), problem);

    /// <summary>The value of a key; null when it is missing, or null in any of YAML's spellings.</summary>
    public YamlNode? Node(string name)
    {
        _allowed.Add(name);
        return Value(name);
    }

    /// <summary>The keys that have a value.</summary>
    public IEnumerable<string> Keys() => _all.Keys.Where(name => Value(name) is not null);

    public string? Text(string name)
    {
        _allowed.Add(name);
        return Scalar(name);
    }

    public string RequiredText(string name, string whatToDo)
    {
        string? text = Text(name);
        if (string.IsNullOrEmpty(text))
        {
            Error(name, $"is {(text is null ? "missing" : "empty")}; {whatToDo}");
        }

        return text ?? "";
    }

    public bool Flag(string name, bool otherwise) =>
        Read(name, ScalarText.Boolean, "must be true or false") ?? otherwise;

    public int? Number(string name, int min, int max) =>
        (int?)Read(name, text => ScalarText.Whole(text, min, max), $"must be a whole number from {min} to {max}");

    public double? Ratio(string name) => Read(name, ScalarText.Number, "must be a number, e.g. 1.11");

    /// <summary>A duration as <c>lease: 900ms</c>, or as the API names it, <c>leaseMs: 900</c>.</summary>
    public TimeSpan? Duration(string name)
    {
        string other = name + Milliseconds;
        _durations.Add(other);
        TimeSpan? withUnit = Read(
            name, ScalarText.Duration, "must be a duration with its unit, e.g. 50ms, 1.5s, 2m, of at most 30 days");
        if (Scalar(other) is not { } given)
        {
            return withUnit;
        }

        if (Value(name) is not null)
        {
            Error(other, $"is the same setting as '{name}' on line {At(name).Line}; keep one");
        }
        else if (ScalarText.Milliseconds(given) is { } value)
        {
            return value;
        }
        else
        {
            Error(other, $"'{ConfigErrors.Shown(given)}' must be a number of milliseconds, or a duration such as 1.5s");
        }

        return null;
    }

    public T? Word<T>(string name, IReadOnlyDictionary<string, T> words)
        where T : struct => Read<T>(
        name,
        text => words.Keys.FirstOrDefault(word => ScalarText.IsSameWord(word, text)) is { } word ? words[word] : null,
        $"is not known; write one of: {string.Join(", ", words.Keys)}");

    /// <summary>An absolute path, from one that may be relative to <paramref name="directory"/>.</summary>
    /// <param name="name">The key.</param>
    /// <param name="directory">The folder of the file.</param>
    /// <param name="whatToDo">The advice if the key is required and missing; null if it is optional.</param>
    public string? FullPath(string name, string directory, string? whatToDo = null)
    {
        string? text = whatToDo is null ? Text(name) : RequiredText(name, whatToDo);
        if (text?.Contains('\0', StringComparison.Ordinal) == true)
        {
            Error(name, $"'{ConfigErrors.Shown(text)}' has a control character, NUL, which no path can have; remove it");
            return directory;
        }

        string? problem = text switch
        {
            null => null,
            ['~', ..] => "begins with '~', which only a shell expands; write the absolute path",
            _ when text.StartsWith('$') || text.Contains("${", StringComparison.Ordinal) =>
                "has a variable, which only a shell expands; write the absolute path",
            _ when text.Any(char.IsControl) => "has a control character; write the path on one line, in single quotes",
            _ => null,
        };
        if (problem is not null)
        {
            ErrorUnlessInUse(name, $"'{ConfigErrors.Shown(text!)}' {problem}");
        }

        return text is null ? null : Path.GetFullPath(text, directory);
    }

    /// <summary>The mapping under a key; an empty one when it is not there.</summary>
    public YamlMap Map(string name) => new(Node(name), Key(name), _errors, At(name));

    /// <summary>The elements of the sequence under a key, each as a mapping.</summary>
    public IReadOnlyList<YamlMap> Maps(string name)
    {
        YamlNode? node = Node(name);
        if (node is YamlSequenceNode sequence)
        {
            return [.. sequence.Children.Select((child, at) => new YamlMap(child, $"{Key(name)}[{at}]", _errors))];
        }

        WrongShape(name, "must be a list ('- ...' lines)");
        return [];
    }

    public IReadOnlyList<string> Texts(string name)
    {
        if (Node(name) is YamlSequenceNode sequence && sequence.Children.All(child => child is YamlScalarNode))
        {
            return [.. sequence.Children.Select(child => ((YamlScalarNode)child).Value ?? "")];
        }

        WrongShape(name, "must be a list of single values, e.g. [n1, n2]; quote a value that has brackets or ends with ':'");
        return [];
    }

    /// <summary>A mapping of free keys to single values, each as it is written, <c>null</c> and <c>~</c> too.</summary>
    public IReadOnlyDictionary<string, string> StringMap(string name)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach ((string key, (Mark at, YamlNode value)) in Map(name)._all)
        {
            if (value is YamlScalarNode scalar)
            {
                values[key] = scalar.Value ?? "";
            }
            else
            {
                Error(name, at, "may hold only 'key: single value' lines; quote a value that has brackets");
            }
        }

        return values;
    }

    /// <summary>Reports every key that was not asked for. At the top, keys that begin with <c>x-</c> may hold anchors.</summary>
    public void Close()
    {
        foreach (string name in _all.Keys.Where(name => !_allowed.Contains(name) && !_durations.Contains(name)))
        {
            if (_path.Length > 0 || !name.StartsWith("x-", StringComparison.Ordinal))
            {
                Error(name, $"is not known here; allowed: {string.Join(", ", _allowed)}{Hint(name)}");
            }
        }
    }

    private string Hint(string name) =>
        name.Contains(':', StringComparison.Ordinal) ? "; put a space after the colon"
        : name.Split('.') is [var section, _] && _allowed.Contains(section) ? $"; write it indented below '{section}:'"
        : KeyHint.For(name, _allowed) is { } meant ? $"; did you mean '{meant}'?"
        : _path.Length == 0 && !_all[name].Value.Anchor.IsEmpty ? "; begin a key that only holds an anchor with 'x-'"
        : "";

    private static bool IsNull(YamlNode? node) =>
        node is YamlScalarNode { Value: "" or "~" or "null" or "Null" or "NULL", Style: ScalarStyle.Plain };

    private YamlNode? Value(string name) => _all.GetValueOrDefault(name).Value is var node && IsNull(node) ? null : node;

    private string? Scalar(string name)
    {
        if (Value(name) is YamlScalarNode scalar)
        {
            return scalar.Value;
        }

        WrongShape(name, "must be a single value; quote one that has brackets");
        return null;
    }

    private T? Read<T>(string name, Func<string, T?> parse, string rule)
        where T : struct
    {
        string? text = Text(name);
        T? value = text is null ? null : parse(text);
        if (text is not null && value is null)
        {
            Error(name, $"'{ConfigErrors.Shown(text)}' {rule}");
        }

        return value;
    }

    private void WrongShape(string name, string problem)
    {
        if (Value(name) is not null)
        {
            Error(name, problem);
            _misshapen.Add(name);
        }
    }
}
