using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Planning.Input;

/// <summary>
/// Replaces aliases and merge keys by what they stand for, and replays the result to the library's loader: only that can give
/// nodes their place in the file.
/// </summary>
internal sealed class YamlExpansion : IParser
{
    private const string StandardTag = "tag:yaml.org,2002:";
    private const string Invisible = "\u00A0\u200B\u202F\uFEFF";
    private const string Typographic = "\u2018\u2019\u201C\u201D\u201E";

    private readonly Queue<ParsingEvent> _events = new([new StreamStart(), new DocumentStart()]);
    private ParsingEvent? _outermostAlias;
    private int _values;
    private int _characters;
    private ISet<(long Line, string Cause)>? _mistakes;

    public ParsingEvent? Current { get; private set; }

    /// <exception cref="YamlRuleException">The document breaks a rule, or grows beyond a limit.</exception>
    public static YamlNode Of(YamlTree root, ISet<(long Line, string Cause)>? mistakes)
    {
        var expansion = new YamlExpansion { _mistakes = mistakes };
        expansion.Add(root, 0);
        expansion._events.Enqueue(new DocumentEnd(isImplicit: true));
        expansion._events.Enqueue(new StreamEnd());
        var stream = new YamlStream();
        stream.Load(expansion);
        return stream.Documents[0].RootNode;
    }

    public bool MoveNext()
    {
        Current = _events.TryDequeue(out ParsingEvent? next) ? next : null;
        return Current is not null;
    }

    private void Add(YamlTree written, int depth)
    {
        ParsingEvent? before = _outermostAlias;
        _outermostAlias ??= written.Start as AnchorAlias;
        YamlTree node = written.Resolved;
        Count(node, depth);
        string tag = TagOf((NodeEvent)node.Start);
        _events.Enqueue(node.Start is Scalar scalar ? Plain(scalar, tag) : node.Start);
        if (node.Start is SequenceStart)
        {
            node.Children.ForEach(child => Add(child, depth + 1));
            _events.Enqueue(new SequenceEnd());
        }
        else if (node.Start is MappingStart)
        {
            AddPairs(node, new HashSet<string>(StringComparer.Ordinal), depth, merges: 0);
            _events.Enqueue(new MappingEnd());
        }

        _outermostAlias = before;
    }

    /// <summary>A mapping's own keys win over merged ones, and earlier merged ones over later (yaml.org/type/merge).</summary>
    private void AddPairs(YamlTree mapping, HashSet<string> taken, int depth, int merges)
    {
        Dictionary<string, long> lines = new(StringComparer.Ordinal);
        YamlTree? merged = null;
        for (int at = 0; at < mapping.Children.Count; at += 2)
        {
            (YamlTree written, YamlTree value) = (mapping.Children[at], mapping.Children[at + 1]);
            if (written.Resolved.Start is not Scalar key)
            {
                throw new YamlRuleException(
                    written.Start, "a key is a list, a mapping or an alias of one; write 'key: value', and fill in any {{ }}");
            }

            Count(written.Resolved, depth);
            string tag = TagOf(key);
            Scalar name = Plain(key, tag);
            if (!lines.TryAdd(name.Value, written.Start.Start.Line))
            {
                throw new YamlRuleException(
                    written.Start,
                    $"the key '{ConfigErrors.Shown(name.Value)}' is given twice, first on line {lines[name.Value]}; "
                    + (name.Value == "<<" ? "write '<<: [*a, *b]'" : "keep one"));
            }

            if (name is { Value: "<<", Style: ScalarStyle.Plain })
            {
                merged = value;
            }
            else if (taken.Add(name.Value))
            {
                _events.Enqueue(name);
                Add(value, depth + 1);
            }
        }

        if (merged is null)
        {
            return;
        }

        foreach (YamlTree source in merged.Resolved.Start is SequenceStart ? merged.Resolved.Children : [merged])
        {
            if (source.Resolved.Start is not MappingStart)
            {
                throw new YamlRuleException(source.Start, "'<<' merges only mappings; write '<<: *NAME' or '<<: [*a, *b]'");
            }

            Count(source.Resolved, merges);
            AddPairs(source.Resolved, taken, depth, merges + 1);
        }
    }

    private void Count(YamlTree node, int depth)
    {
        _characters += (node.Start as Scalar)?.Value.Length ?? 0;
        if (depth > YamlFile.MaxDepth)
        {
            throw new YamlRuleException(
                _outermostAlias ?? node.Start,
                $"an alias contains itself, or is nested too deeply: the limit is {YamlFile.MaxDepth} levels");
        }

        if (++_values > YamlFile.MaxValues || _characters > YamlFile.MaxCharacters)
        {
            throw new YamlRuleException(
                _outermostAlias ?? node.Start,
                $"is too large with its aliases expanded: the limit is {YamlFile.MaxValues} keys and values, "
                + $"and {YamlFile.MaxCharacters} characters");
        }
    }

    /// <summary>The standard tag without its prefix; empty for none. Any other is a mistake.</summary>
    private string TagOf(NodeEvent node) => node.Tag switch
    {
        { IsEmpty: true } => "",
        { Value: "!" } => "str",
        { Value: var tag } when tag.StartsWith(StandardTag, StringComparison.Ordinal)
            && tag[StandardTag.Length..] is "str" or "int" or "float" or "bool" or "null" or "map" or "seq" or "merge"
            => tag[StandardTag.Length..],
        _ => UnknownTag(node),
    };

    private string UnknownTag(NodeEvent node)
    {
        Mistake(node, "this tag is not supported; write the value, in quotes if it begins with '!'");
        return "";
    }

    private void Mistake(ParsingEvent at, string cause) =>
        (_mistakes ?? throw new YamlRuleException(at, cause)).Add((at.Start.Line, cause));

    /// <summary>The scalar without tag. Only the plain style can mean null; a block loses its final line break.</summary>
    private Scalar Plain(Scalar scalar, string tag)
    {
        string value = scalar.Style is ScalarStyle.Literal or ScalarStyle.Folded ? scalar.Value.TrimEnd('\n') : scalar.Value;
        string? mistake = value switch
        {
            _ when value.Contains('\uFFFD', StringComparison.Ordinal) => "is not valid UTF-8; save the file as UTF-8",
            _ when scalar.Style != ScalarStyle.Plain || value.Length == 0 => null,
            _ when Invisible.AsSpan().ContainsAny(value[0], value[^1]) => YamlDiagnosis.InvisibleCharacter,
            _ when Typographic.AsSpan().Contains(value[0]) => "has typographic quotes; replace them with \" or '",
            _ => null,
        };
        if (mistake is not null)
        {
            Mistake(scalar, mistake);
        }

        (value, ScalarStyle style) = tag switch
        {
            "null" => ("null", ScalarStyle.Plain),
            "str" => (value, ScalarStyle.DoubleQuoted),
            _ => (value, scalar.Style),
        };
        return new Scalar(scalar.Anchor, TagName.Empty, value, style, true, true, scalar.Start, scalar.End);
    }
}
