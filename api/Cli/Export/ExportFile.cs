using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Planning.Input;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Export;

/// <summary>The file that <c>clusterctl export</c> prints, and of which each <c>apply</c> command reads its part.</summary>
internal static class ExportFile
{
    public const string Settings = "settings";
    public const string Devices = "devices";
    public const string Services = "services";

    private static readonly Dictionary<string, string> s_partOfKey = new()
    {
        [Settings] = Settings,
        [Devices] = Devices,
        ["topology"] = Devices,
        ["nodes"] = Devices,
        [Services] = Services,
    };

    /// <summary>Reads a file. Only if it has all parts are the others left out: elsewhere they are a mistake.</summary>
    /// <exception cref="ConfigurationException">It can't be read.</exception>
    public static YamlNode? Read(string path, string part)
    {
        YamlNode? document = YamlFile.Read(path);
        if (document is YamlMappingNode root && s_partOfKey.Values.All(name => root.Children.Keys.Any(key => Text(key) == name)))
        {
            YamlNode[] others = [.. root.Children.Keys.Where(key => s_partOfKey.GetValueOrDefault(Text(key), part) != part)];
            Array.ForEach(others, key => root.Children.Remove(key));
        }

        return document;
    }

    /// <summary>A document as YAML.</summary>
    public static IEnumerable<string> Lines(JsonObject map) =>
        map.SelectMany(pair => Lines(YamlText.Scalar(pair.Key), pair.Value!));

    private static IEnumerable<string> Lines(string key, JsonNode value) => value switch
    {
        JsonObject { Count: > 0 } map => Lines(map).Select(line => $"  {line}").Prepend($"{key}:"),
        JsonArray list when list.Count > 0 && list[0] is JsonObject => list
            .SelectMany(item => Lines(item!.AsObject()).Select((line, at) => (at == 0 ? "  - " : "    ") + line))
            .Prepend($"{key}:"),
        _ => [$"{key}: {Inline(value)}"],
    };

    private static string Inline(JsonNode value) => value switch
    {
        JsonArray list => $"[{string.Join(", ", list.Select(item => Inline(item!)))}]",
        _ when value.GetValueKind() == JsonValueKind.String => YamlText.Scalar(value.GetValue<string>()),
        _ => value.ToJsonString(),
    };

    private static string Text(YamlNode key) => (key as YamlScalarNode)?.Value ?? "";
}
