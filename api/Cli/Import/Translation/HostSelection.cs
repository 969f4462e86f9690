using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Which nodes a device may fence and what it calls them, by its <c>pcmk_host_*</c> parameters.</summary>
internal sealed class HostSelection
{
    public const string StaticList = "static-list";
    public const string DynamicList = "dynamic-list";

    private const string ListName = "pcmk_host_list";
    private const string MapName = "pcmk_host_map";

    /// <exception cref="DeviceRefusedException">The parameters have no certain meaning.</exception>
    public HostSelection(StonithDevice device, ImportedCluster cluster, Notes notes)
    {
        Setting? list = device.Parameters.Take(ListName);
        Setting? map = device.Parameters.Take(MapName);
        Argument = device.Parameters.Take("pcmk_host_argument")?.Value;
        Argument = "none".Equals(Argument, StringComparison.OrdinalIgnoreCase) ? "none" : Argument;
        Check = device.Parameters.Take("pcmk_host_check")?.Value.ToLowerInvariant()
            ?? ((list ?? map) is null ? null : StaticList);
        if (Check is not (null or StaticList or DynamicList or "status" or "none"))
        {
            throw new DeviceRefusedException(
                "Its pcmk_host_check is invalid, so Pacemaker never used it.", "Correct it and import again.");
        }

        if (map is not null)
        {
            ReadMap(map, device, cluster, notes);
        }

        Named = [.. NamesIn(device).Select(name => cluster.Find(name)?.Name).OfType<string>().Distinct()];
        Targets = Check == StaticList ? Named : [.. cluster.Nodes.Select(node => node.Name)];
        foreach (string stranger in NamesIn(device).Where(name => cluster.Find(name) is null).Take(NodeTranslation.MaxNodes))
        {
            notes.Dropped(
                device.Place,
                $"target {stranger} of {device.Id}",
                "No node has this name; a name with a domain and one without are different names.",
                "If a node is meant, correct the name and import again.");
        }
    }

    /// <summary>The way of choosing targets; null if the agent's abilities decide.</summary>
    public string? Check { get; }

    /// <summary>The parameter in which the agent is given its target; null for the usual one.</summary>
    public string? Argument { get; }

    /// <summary>The nodes in the host list and the host map.</summary>
    public IReadOnlyList<string> Named { get; }

    /// <summary>The nodes that Pacemaker considers it for: all, unless its list is static.</summary>
    public IReadOnlyList<string> Targets { get; }

    /// <summary>By node, its value in the host map.</summary>
    public Dictionary<string, string> Map { get; } = new(StringComparer.Ordinal);

    /// <summary>The names in a device's host list and host map, nodes or not.</summary>
    public static IEnumerable<string> NamesIn(StonithDevice device) => HostSyntax.List(device.Parameters.Peek(ListName)?.Value)
        .Concat(HostSyntax.Map(device.Parameters.Peek(MapName)?.Value)
            .Where(entry => entry is { Value: not null, Host.Length: > 0 })
            .Select(entry => entry.Host));

    /// <summary>Whether Pacemaker may have used a device for a node, even if the device can't be translated.</summary>
    public static bool MayFence(StonithDevice device, string node) => device.Doubt is not null
        || device.Parameters.Peek("pcmk_host_check") is { Value: not StaticList }
        || !NamesIn(device).Any()
        || NamesIn(device).Contains(node, StringComparer.OrdinalIgnoreCase);

    private void ReadMap(Setting map, StonithDevice device, ImportedCluster cluster, Notes notes)
    {
        foreach (HostMapEntry entry in HostSyntax.Map(map.Value))
        {
            if (entry.IsAmbiguous || entry is { Host: "" } or { Value: "" })
            {
                throw new DeviceRefusedException(
                    "An entry of its pcmk_host_map lacks a name or a value, or has a second ':' or '='. Pacemaker's releases "
                        + "read that differently, so it could reach the wrong machine.",
                    @"Separate nodes with ';' as in n1:1;n2:2,3, write '\:' for a colon in a value, and import again.");
            }

            if (entry.Value is null)
            {
                notes.Dropped(
                    map.Place,
                    $"'{entry.Host}' in {MapName} of {device.Id}",
                    "It is not NODE:PLUG, and Pacemaker ignores it too.",
                    "Check the plugs in fencing.yaml.");
            }
            else if (cluster.Find(entry.Host) is { } node)
            {
                if (Map.TryGetValue(node.Name, out string? earlier) && earlier != entry.Value)
                {
                    notes.ActionNeeded(
                        map.Place,
                        $"{MapName} of {device.Id}",
                        $"It names {node.Name} twice. As in Pacemaker, only the last entry counts.",
                        "If the node has two supplies, list both under 'plugs' in fencing.yaml.");
                }

                Map[node.Name] = entry.Value;
            }
        }
    }
}
