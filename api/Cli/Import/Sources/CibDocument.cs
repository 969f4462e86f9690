using System.Xml;
using System.Xml.Linq;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>The XML of a CIB, and Pacemaker's rules for its sets of name-value pairs.</summary>
internal sealed class CibDocument
{
    public const int MaxDepth = 64;

    private static readonly XmlReaderSettings s_settings = new()
    {
        DtdProcessing = DtdProcessing.Prohibit,
        XmlResolver = null,
        IgnoreComments = true,
        IgnoreWhitespace = true,
        IgnoreProcessingInstructions = true,
    };

    private readonly Place _file;
    private readonly Dictionary<(string Element, string Id), XElement> _byId = [];
    private readonly Dictionary<(XElement Owner, string Kind), (SettingBag, string?)> _pairs = [];
    private int _pairsLeft = 1_000_000;

    public CibDocument(SourceText source)
    {
        _file = source.Place;
        XElement root = Load(source);
        Configuration = (root.Name == "configuration" ? root : root.Name == "cib" ? root.Element("configuration") : null)
            ?? throw PlaceOf(root).Error("this is not a whole CIB. Save the output of 'cibadmin -Q', without a scope.");
        foreach (XElement element in Configuration.Descendants())
        {
            if (Text(element, "id") is { } id)
            {
                _byId.TryAdd((element.Name.LocalName, id), element);
            }
        }
    }

    public XElement Configuration { get; }

    public static string? Text(XElement element, string attribute) => element.Attribute(attribute)?.Value;

    public static string Label(XElement element) => $"{element.Name.LocalName} {Text(element, "id")}".TrimEnd();

    public Place PlaceOf(XElement element) => _file with { Line = ((IXmlLineInfo)element).LineNumber };

    public string Required(XElement element, string attribute) => Text(element, attribute) is { Length: > 0 } value
        ? value
        : throw PlaceOf(element).Error($"<{element.Name.LocalName}> has no '{attribute}'. Check the file with 'crm_verify -x'.");

    /// <summary>The element that an attribute refers to by its id; null if the attribute is not set.</summary>
    public XElement? Referenced(XElement from, string attribute, string element) => Text(from, attribute) is not { } id
        ? null
        : _byId.GetValueOrDefault((element, id))
            ?? throw PlaceOf(from).Error($"'{attribute}' refers to no <{element}>. Check the file with 'crm_verify -x'.");

    /// <summary>
    /// The pairs of an element's sets of one kind: the set with the highest score wins. The doubt says why the result may not be
    /// what Pacemaker used; sets with a rule are left out. Several callers may get the same bag.
    /// </summary>
    public (SettingBag Pairs, string? Doubt) Pairs(XElement owner, string kind)
    {
        if (_pairs.TryGetValue((owner, kind), out (SettingBag, string?) known))
        {
            return known;
        }

        var bag = new SettingBag(PlaceOf(owner));
        Dictionary<string, long> ranks = new(StringComparer.Ordinal);
        string? doubt = null;
        foreach (XElement set in owner.Elements(kind).Select(Resolved).OrderByDescending(Rank))
        {
            if (set.Element("rule") is not null)
            {
                doubt = $"A rule chooses the values at line {PlaceOf(set).Line}, and rules are not evaluated.";
                continue;
            }

            foreach (Setting pair in set.Elements("nvpair").Select(Pair).OfType<Setting>())
            {
                if (ranks.TryAdd(pair.Name, Rank(set)))
                {
                    bag.Set(pair);
                }
                else if (ranks[pair.Name] == Rank(set) && bag.Peek(pair.Name)!.Value != pair.Value)
                {
                    doubt = $"'{pair.Name}' has two values with the same score, the second at line {pair.Place.Line}.";
                }
            }
        }

        return _pairs[(owner, kind)] = (bag, doubt);
    }

    /// <summary>Gives an element other children, and forgets the pairs of the former ones.</summary>
    public void Refill(XElement owner, params XElement[] children)
    {
        foreach (XElement child in owner.Elements().Concat(children))
        {
            _pairs.Remove((owner, child.Name.LocalName));
        }

        owner.ReplaceNodes(children);
    }

    private static long Rank(XElement set) => Text(set, "id") == "cib-bootstrap-options" ? long.MaxValue : Score(set);

    /// <summary>An element's score; 0 if it has none.</summary>
    public static long Score(XElement element) => PacemakerValues.Score(Text(element, "score")) ?? 0;

    private XElement Resolved(XElement element) => Referenced(element, "id-ref", element.Name.LocalName) ?? element;

    private Setting? Pair(XElement pair)
    {
        // References let a small file name the same large set many times.
        if (--_pairsLeft < 0)
        {
            throw PlaceOf(pair).Error("the CIB has more than a million name-value pairs, references included.");
        }

        XElement original = Resolved(pair);
        string name = Text(pair, "name") ?? Required(original, "name");
        return Text(original, "value") is { } value && !value.Equals("#default", StringComparison.OrdinalIgnoreCase)
            ? new Setting(name, value, PlaceOf(pair))
            : null;
    }

    private static XElement Load(SourceText source)
    {
        try
        {
            using (var check = XmlReader.Create(new StringReader(source.Text), s_settings))
            {
                while (check.Read())
                {
                    if (check.Depth >= MaxDepth)
                    {
                        throw (source.Place with { Line = ((IXmlLineInfo)check).LineNumber })
                            .Error($"elements are nested more than {MaxDepth} deep. Save the output of 'cibadmin -Q'.");
                    }
                }
            }

            using var reader = XmlReader.Create(new StringReader(source.Text), s_settings);
            return XElement.Load(reader, LoadOptions.SetLineInfo);
        }
        catch (XmlException error)
        {
            // The parser's own message quotes the text, which may be part of a password.
            int dtd = source.Text.IndexOf("<!DOCTYPE", StringComparison.Ordinal);
            throw dtd >= 0
                ? (source.Place with { Line = source.Text.AsSpan(0, dtd).Count('\n') + 1 })
                    .Error("a CIB has no DTD, and none is read. Remove <!DOCTYPE>.")
                : (source.Place with { Line = error.LineNumber }).Error(
                    (error.LineNumber > 0 ? $"not well-formed XML at column {error.LinePosition}" : "holds no XML")
                    + ". Save the whole output of 'cibadmin -Q', and nothing else.");
        }
    }
}
