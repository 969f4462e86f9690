using System.Xml;
using System.Xml.Linq;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;

namespace Cluster.Api.Supervision;

/// <summary>What an OCF agent's action <c>meta-data</c> prints.</summary>
internal sealed class OcfMetadata
{
    /// <summary>The resource's name while the metadata is read. A default that contains it differs for each resource.</summary>
    public const string AnyInstance = "RESOURCE_ID";

    // The agents' common functions read these, and no metadata lists them.
    private static readonly string[] s_common = ["OCF_CHECK_LEVEL", "trace_ra", "trace_file", "trace_dir"];

    private readonly XElement[] _parameters;
    private readonly XElement[] _actions;

    /// <exception cref="XmlException">It is no such document.</exception>
    public OcfMetadata(string xml)
    {
        using var text = new StringReader(xml.TrimStart());
        using var reader = XmlReader.Create(text, new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore });
        XElement root = XDocument.Load(reader).Element("resource-agent") ?? throw new XmlException("no resource-agent element");
        _parameters = [.. root.Elements("parameters").Elements("parameter")];
        _actions = [.. root.Elements("actions").Elements("action")];
    }

    public bool Offers(string action) => Array.Exists(_actions, each => NameOf(each) == action);

    /// <summary>The resource with the advised timeouts where it has none.</summary>
    public ResourceSpec Advise(ResourceSpec resource) => resource with
    {
        StartTimeoutMs = resource.StartTimeoutMs ?? TimeoutOf("start"),
        StopTimeoutMs = resource.StopTimeoutMs ?? TimeoutOf("stop"),
        CheckTimeoutMs = resource.CheckTimeoutMs ?? TimeoutOf("monitor"),
    };

    /// <summary>The parameters with OCF 1.1's <c>unique-group</c>, or with <c>unique</c>, which makes a group of one.</summary>
    public UniqueParameter[] UniqueOf(string agent) =>
    [
        .. from parameter in _parameters
           let set = parameter.Attribute("unique-group")?.Value ?? ""
           let content = parameter.Element("content")
           where set.Length > 0 || (IsSet(parameter, "unique") && content?.Attribute("type")?.Value != "boolean")
           let value = content?.Attribute("default")?.Value ?? ""
           select new UniqueParameter(
               agent,
               NameOf(parameter),
               set.Length > 0 ? set : $"only {NameOf(parameter)}",
               value.Contains(AnyInstance, StringComparison.Ordinal) ? null : value),
    ];

    /// <summary>Adds what is wrong with a resource's parameters. No text repeats a value.</summary>
    public void Judge(ResourceSpec resource, List<string> errors, List<string> warnings)
    {
        string[] known = [.. _parameters.Select(NameOf)];
        string[] given = [.. resource.Parameters?.Keys ?? [], .. resource.Secrets?.Keys ?? []];
        foreach (string name in given.Except(known).Except(s_common))
        {
            string hint = KeyHint.For(name, known) is { } meant && Array.IndexOf(known, meant) >= 0
                ? $"did you mean '{meant}'?"
                : $"it has {string.Join(", ", known)}";
            errors.Add($"{resource.Agent} has no parameter '{name}'; {hint}");
        }

        foreach (XElement parameter in _parameters)
        {
            string name = NameOf(parameter);
            XElement? content = parameter.Element("content");
            string? value = resource.Parameters?.GetValueOrDefault(name);
            bool isMissing = Array.IndexOf(given, name) < 0 || value is "";
            if (isMissing && IsSet(parameter, "required") && string.IsNullOrEmpty(content?.Attribute("default")?.Value))
            {
                errors.Add($"{resource.Agent} needs the parameter '{name}'");
            }
            else if (value is not null && IsSet(parameter, "private"))
            {
                errors.Add($"parameter '{name}' is a secret; put it under 'secrets', as file:PATH");
            }
            else if (value is not null && content?.Attribute("type")?.Value is { } type && !Fits(value, type))
            {
                // Some agents take more than their metadata admits.
                warnings.Add($"parameter '{name}' should be of type {type}");
            }
        }
    }

    private static string NameOf(XElement element) => element.Attribute("name")?.Value ?? "";

    private static bool IsSet(XElement element, string name) => element.Attribute(name)?.Value is "1" or "true";

    private static bool Fits(string value, string type) => type switch
    {
        "integer" => ScalarText.Whole(value, long.MinValue, long.MaxValue) is not null,
        "boolean" => value is "0" or "1" || ScalarText.Boolean(value) is not null,
        _ => true,
    };

    private long? TimeoutOf(string action)
    {
        string text = Array.Find(_actions, each => NameOf(each) == action)?.Attribute("timeout")?.Value ?? "";
        return DurationText.Parse(text, DurationText.Second, 1, 24 * 3600) is { } time ? (long)time.TotalMilliseconds : null;
    }
}
