using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Cluster.Api.Planning.Input;

/// <summary>
/// A node as it is written: an alias is a reference, not yet a copy. The library's own loader has no limits, and hashes keys
/// through their aliases, which takes exponential time.
/// </summary>
internal sealed class YamlTree(ParsingEvent start)
{
    private YamlTree? _target;

    /// <summary>A scalar, an alias, or the start of a list or mapping.</summary>
    public ParsingEvent Start => start;

    /// <summary>A list's elements; a mapping's keys and values in turn.</summary>
    public List<YamlTree> Children { get; } = [];

    /// <summary>What an alias stands for; any other node itself.</summary>
    public YamlTree Resolved => _target ?? this;

    /// <summary>The only document that is not empty; null if there is none.</summary>
    /// <exception cref="YamlRuleException">There are several, or it is beyond a limit.</exception>
    /// <exception cref="YamlException">The text is not YAML.</exception>
    public static YamlTree? Read(IParser parser)
    {
        YamlTree? found = null;
        parser.Consume<StreamStart>();
        while (parser.TryConsume<DocumentStart>(out DocumentStart? document))
        {
            YamlTree root = new Reader(parser).ReadRoot();
            parser.Consume<DocumentEnd>();
            if (root.Start is not Scalar { Value: "" })
            {
                found = found is null
                    ? root
                    : throw new YamlRuleException(document, "a second YAML document begins here; remove the '---' or '...'");
            }
        }

        return found;
    }

    private sealed class Reader(IParser parser)
    {
        private readonly Dictionary<AnchorName, YamlTree> _anchors = [];
        private readonly List<YamlTree> _early = [];
        private int _values;

        public YamlTree ReadRoot()
        {
            YamlTree root = Read(0);

            // YAML wants the anchor first, but released daemons take either order. The name is not shown: it may be a password.
            foreach (YamlTree alias in _early)
            {
                alias._target = _anchors.GetValueOrDefault(((AnchorAlias)alias.Start).Value) ?? throw new YamlRuleException(
                    alias.Start, "this alias (*NAME) has no anchor (&NAME); define one, or quote a value that begins with '*'");
            }

            return root;
        }

        private YamlTree Read(int depth)
        {
            var node = new YamlTree(parser.Consume<ParsingEvent>());
            if (++_values > YamlFile.MaxValues)
            {
                throw new YamlRuleException(node.Start, $"is too large: the limit is {YamlFile.MaxValues} keys and values");
            }

            if (node.Start is AnchorAlias alias && !_anchors.TryGetValue(alias.Value, out node._target))
            {
                _early.Add(node);
            }

            if (node.Start is NodeEvent { Anchor: { IsEmpty: false } anchor })
            {
                _anchors[anchor] = node;
            }

            if (node.Start is MappingStart or SequenceStart)
            {
                if (depth == YamlFile.MaxDepth)
                {
                    throw new YamlRuleException(node.Start, $"is nested too deeply: the limit is {YamlFile.MaxDepth} levels");
                }

                while (!parser.TryConsume<MappingEnd>(out _) && !parser.TryConsume<SequenceEnd>(out _))
                {
                    node.Children.Add(Read(depth + 1));
                }
            }

            return node;
        }
    }
}
