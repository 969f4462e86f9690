using Cluster.Api.Planning.Input;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>Kinds of values that the cluster description and the fencing file share.</summary>
internal static class YamlReading
{
    /// <summary>A list, or a single value that stands for a list of one.</summary>
    public static string[] OneOrMore(this YamlMap map, string key)
    {
        switch (map.Node(key))
        {
            case null:
                return [];
            case YamlScalarNode one:
                return [one.Value ?? ""];
            case YamlSequenceNode list when list.Children.All(child => child is YamlScalarNode):
                return [.. list.Children.Select(child => ((YamlScalarNode)child).Value ?? "")];
            default:
                map.Error(key, "must be a value or a list of values, such as [a, b]");
                return [];
        }
    }

    /// <summary>A mapping whose keys the user chooses, and those keys.</summary>
    public static (YamlMap Map, string[] Keys) FreeMap(this YamlMap map, string key, ConfigErrors errors)
    {
        YamlNode? node = map.Node(key);
        string[] keys = node is YamlMappingNode mapping
            ? [.. mapping.Children.Keys.OfType<YamlScalarNode>().Select(each => each.Value ?? "")]
            : [];
        return (new YamlMap(node, map.Key(key), errors), keys);
    }

    /// <summary>Reports at <paramref name="key"/> unless the text can name a node or a cluster.</summary>
    public static void RequireName(this YamlMap map, string key, string name)
    {
        if (!PeerName.IsName(name))
        {
            map.Error(key, $"'{name}' is not a valid name; use {PeerName.NameRule}");
        }
    }

    public static IReadOnlyDictionary<string, string> Labels(this YamlMap map, string key)
    {
        IReadOnlyDictionary<string, string> labels = map.StringMap(key);
        Label[] checkable = [.. labels.Select(pair => new Label { Key = pair.Key, Value = pair.Value })];
        if (NodeRules.Fault(checkable) is { } fault)
        {
            map.Error(key, fault);
        }

        return labels;
    }
}
