using System.Xml;
using System.Xml.Linq;

namespace Cluster.Fencing.Exec.Metadata;

/// <summary>
/// Reads the XML of the fence-agents metadata (resource-agent, parameters, actions). A document type is skipped and its entities stay
/// unknown, so that they can neither grow nor reach for a file; what is missing gets the interface's default.
/// </summary>
internal static class MetadataReader
{
    private const int LongestSummary = 400;

    private static readonly XmlReaderSettings Settings = new()
    {
        DtdProcessing = DtdProcessing.Ignore,
        XmlResolver = null,
        MaxCharactersInDocument = AgentOutput.HeadLength,
        MaxCharactersFromEntities = AgentOutput.HeadLength,
    };

    /// <exception cref="XmlException">It is no description of a fence agent.</exception>
    public static AgentMetadata Read(string xml)
    {
        using var text = new StringReader(xml.Trim());
        using var reader = XmlReader.Create(text, Settings);
        var root = XDocument.Load(reader).Root;
        if (root is null || root.Name.LocalName != "resource-agent")
        {
            throw new XmlException($"The root element is <{root?.Name.LocalName}>, not <resource-agent>.");
        }

        var actions = root.Elements("actions").Elements("action").Select(Action).OfType<AgentAction>().ToList();
        if (actions.Count == 0)
        {
            throw new XmlException("It lists no actions.");
        }

        return new AgentMetadata(
            (string?)root.Attribute("name") ?? "",
            Line((string?)root.Attribute("shortdesc") ?? (string?)root.Element("shortdesc") ?? (string?)root.Element("longdesc")),
            actions,
            [.. root.Elements("parameters").Elements("parameter").Select(Parameter).OfType<AgentParameter>()]);
    }

    /// <summary>The parameters of a fragment that consists of a <c>parameters</c> element only, as cluster-glue plug-ins print it.</summary>
    /// <exception cref="XmlException">It is no such fragment.</exception>
    public static IReadOnlyList<AgentParameter> ReadParameters(string xml)
    {
        using var text = new StringReader(xml.Trim());
        using var reader = XmlReader.Create(text, Settings);
        var root = XDocument.Load(reader).Root;
        return root?.Name.LocalName == "parameters"
            ? [.. root.Elements("parameter").Select(Parameter).OfType<AgentParameter>()]
            : throw new XmlException($"The root element is <{root?.Name.LocalName}>, not <parameters>.");
    }

    private static AgentAction? Action(XElement element) => (string?)element.Attribute("name") is { Length: > 0 } name
        ? new AgentAction(name, Flag(element, "on_target"), Flag(element, "automatic"))
        : null;

    private static AgentParameter? Parameter(XElement element)
    {
        if ((string?)element.Attribute("name") is not { Length: > 0 } name)
        {
            return null;
        }

        var content = element.Element("content");
        string[] choices = [.. content?.Elements("option").Select(option => (string?)option.Attribute("value")).OfType<string>() ?? []];
        return new AgentParameter(
            name,
            Flag(element, "required"),
            Type((string?)content?.Attribute("type"), choices),
            choices,
            (string?)content?.Attribute("default"),
            Line((string?)element.Element("shortdesc") ?? (string?)element.Element("longdesc")),
            Flag(element, "deprecated"),
            (string?)element.Attribute("obsoletes"));
    }

    // A choice without words to choose from can only be text.
    private static FenceParameterType Type(string? type, string[] choices) => type switch
    {
        "boolean" => FenceParameterType.Boolean,
        "second" or "time" => FenceParameterType.Duration,
        "integer" => FenceParameterType.Integer,
        "select" when choices.Length > 0 => FenceParameterType.Choice,
        _ => FenceParameterType.Text,
    };

    private static bool Flag(XElement element, string name) => AgentMetadata.IsYes((string?)element.Attribute(name));

    private static string Line(string? text)
    {
        var line = string.Join(' ', (text ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return line.Length <= LongestSummary ? line : string.Concat(line.AsSpan(0, LongestSummary), " [...]");
    }
}
