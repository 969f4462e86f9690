using System.Text.Json.Nodes;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Setup;

/// <summary>How one device, one node or the topology differs between the cluster and a file.</summary>
/// <param name="Action"><c>add</c>, <c>change</c> or <c>remove</c>.</param>
/// <param name="Kind"><c>device</c>, <c>topology</c> or <c>node</c>.</param>
/// <param name="Name">Null for the topology.</param>
/// <param name="Fields">The fields that differ; a value is null where the field is not set.</param>
internal sealed record FencingDifference(
    string Action, string Kind, string? Name, IReadOnlyList<(string Key, string? Old, string? New)> Fields)
{
    public static List<FencingDifference> Between(ClusterFencing cluster, FencingLayout wanted, FencingFile file)
    {
        FencingLayout old = cluster.Layout;
        List<FencingDifference> all = [];
        foreach (string name in old.Devices.Keys.Union(wanted.Devices.Keys).Order(StringComparer.Ordinal))
        {
            (FenceDeviceSpec? former, FenceDeviceSpec? next) =
                (old.Devices.GetValueOrDefault(name), wanted.Devices.GetValueOrDefault(name));
            all.Add(Of(
                former is null ? "add" : next is null ? "remove" : "change",
                "device",
                name,
                former is null ? [] : FencingFields.Of(former),
                next is null ? [] : FencingFields.Of(next)));
        }

        all.Add(Of("change", "topology", null, FencingFields.Of(old.Topology), FencingFields.Of(wanted.Topology)));
        foreach (NodeDocument node in cluster.Nodes)
        {
            int votes = file.Nodes.GetValueOrDefault(node.Name)?.Votes ?? node.Votes;
            all.Add(Of("change", "node", node.Name, FieldsOf(old, node.Name, node.Votes), FieldsOf(wanted, node.Name, votes)));
        }

        return all.FindAll(each => each.Fields.Count > 0);
    }

    /// <summary>What the cluster has and the file lacks.</summary>
    public static string[] Removals(FencingLayout old, FencingLayout wanted) =>
    [
        .. old.Devices.Keys.Except(wanted.Devices.Keys).Select(name => $"device {name}"),
        .. SelectorsOf(old).Except(SelectorsOf(wanted)).Select(selector => $"the topology of {selector}"),
    ];

    public IEnumerable<string> Lines() =>
    [
        $"{Action} {Kind} {Name}".TrimEnd(),
        .. Fields.Select(each => each switch
        {
            (_, null, _) => $"  + {each.Key}: {each.New}",
            (_, _, null) => $"  - {each.Key}: {each.Old}",
            _ => $"  ~ {each.Key}: {each.Old} -> {each.New}",
        }),
    ];

    public JsonNode Json() => new JsonObject
    {
        ["action"] = Action,
        ["kind"] = Kind,
        ["name"] = Name,
        ["fields"] = new JsonObject(Fields.Select(each =>
            KeyValuePair.Create(each.Key, (JsonNode?)new JsonObject { ["old"] = each.Old, ["new"] = each.New }))),
    };

    private static IEnumerable<string> SelectorsOf(FencingLayout layout) =>
        layout.Topology.SelectMany(entry => FencingFields.Selectors(entry.Targets!));

    /// <summary>With the resulting levels, which are what the operator has to judge.</summary>
    private static SortedDictionary<string, string> FieldsOf(FencingLayout layout, string node, int votes)
    {
        var fields = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["votes"] = FencingFields.Number(votes)! };
        foreach ((string key, string value) in layout.Labels[node])
        {
            fields[$"labels.{key}"] = value;
        }

        foreach (FenceLevelDocument level in layout.LevelsOf(node))
        {
            string unused = level.Devices.Any(name => layout.Devices[name].Disabled) ? " (disabled)" : "";
            fields[$"level {level.Level}"] = string.Join(" and ", level.Devices) + unused;
        }

        return fields;
    }

    private static FencingDifference Of(
        string action, string kind, string? name, SortedDictionary<string, string> old, SortedDictionary<string, string> next)
    {
        IEnumerable<(string Key, string? Old, string? New)> fields = old.Keys.Union(next.Keys).Order(StringComparer.Ordinal)
            .Select(key => (key, old.GetValueOrDefault(key), next.GetValueOrDefault(key)));
        return new FencingDifference(action, kind, name, [.. fields.Where(each => each.Old != each.New)]);
    }
}
