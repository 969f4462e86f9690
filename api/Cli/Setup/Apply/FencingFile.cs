using System.Globalization;
using Cluster.Api.Cli.Export;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Membership;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>The properties of a node that a fencing file sets; null for one that it leaves alone.</summary>
internal sealed record NodeProperties(int? Votes, IReadOnlyDictionary<string, string>? Labels);

/// <summary>The file that <c>clusterctl device apply</c> reads.</summary>
internal sealed record FencingFile(
    IReadOnlyDictionary<string, FenceDeviceSpec> Devices,
    IReadOnlyList<FenceTopologyEntry> Topology,
    IReadOnlyDictionary<string, NodeProperties> Nodes)
{
    private const int MaxLevel = 9;
    private const int MaxPattern = 256;

    private static readonly string[] s_secrets = ["password", "passwd", "community", "snmp_priv_passwd", "secret_key", "token"];

    /// <exception cref="ConfigurationException">It can't be read, or is wrong.</exception>
    public static FencingFile Read(string path) => Of(ExportFile.Read(path, ExportFile.Devices), path);

    /// <exception cref="ConfigurationException">It is wrong.</exception>
    public static FencingFile Of(YamlNode? document, string path)
    {
        var errors = new ConfigErrors(path);
        var root = new YamlMap(document, "", errors);
        if (!root.Has("devices"))
        {
            // An empty or truncated file must not read as "remove everything".
            root.Error("devices", "is missing; list all fence devices of the cluster, or write 'devices: []' for none");
        }

        var devices = new SortedDictionary<string, FenceDeviceSpec>(StringComparer.Ordinal);
        foreach (YamlMap map in root.Maps("devices"))
        {
            string name = map.RequiredText("name", "name the device");
            if (map.Has("name") && !NodeRules.IsName(name))
            {
                map.Error("name", $"'{name}' is not a valid device name; use {NodeRules.NameRule}");
            }

            if (!devices.TryAdd(name, ReadDevice(map, errors)) && name.Length > 0)
            {
                map.Error("name", $"'{name}' is used twice; give each device its own name");
            }
        }

        List<FenceTopologyEntry> topology = ReadTopology(root, devices, errors);
        SortedDictionary<string, NodeProperties> nodes = ReadNodes(root, errors);
        root.Close();
        if (devices.Count > FencingLayout.MaxDevices || topology.Count > FencingLayout.MaxEntries)
        {
            root.Error(
                "devices", $"a cluster has at most {FencingLayout.MaxDevices} devices and {FencingLayout.MaxEntries} levels");
        }

        errors.ThrowIfAny();
        return new FencingFile(devices, topology, nodes);
    }

    /// <summary>Reads <c>votes</c> and <c>labels</c>.</summary>
    public static NodeProperties ReadProperties(YamlMap map)
    {
        IReadOnlyDictionary<string, string> labels = map.Labels("labels");
        return new NodeProperties(map.Number("votes", 1, ClusterConfiguration.MaxVotes), map.Has("labels") ? labels : null);
    }

    private static FenceDeviceSpec ReadDevice(YamlMap map, ConfigErrors errors)
    {
        (YamlMap plugs, string[] plugged) = map.FreeMap("plugs", errors);
        (YamlMap delays, string[] delayed) = map.FreeMap("delayOf", errors);
        var spec = new FenceDeviceSpec
        {
            Agent = map.RequiredText("agent", "name the agent, such as ipmi or exec:fence_apc"),
            Targets = ReadTargets(map, map.Flag("listFromDevice", false)),
            Parameters = map.StringMap("parameters"),
            Plugs = plugged.Distinct().ToDictionary(node => node, IReadOnlyList<string> (node) => plugs.OneOrMore(node)),
            Level = map.Number("level", 1, MaxLevel),
            DelayBaseMs = Milliseconds(map, "delay"),
            DelayMaxMs = Milliseconds(map, "delayMax"),
            TargetDelaysMs = delayed.Distinct().ToDictionary(node => node, node => Milliseconds(delays, node) ?? 0),
            OffTimeoutMs = Milliseconds(map, "offTimeout"),
            OnTimeoutMs = Milliseconds(map, "onTimeout"),
            StatusTimeoutMs = Milliseconds(map, "statusTimeout"),
            Tries = map.Number("tries", 1, FenceDevice.MostTries),
            Concurrency = map.Number("concurrency", 1, FenceDevice.MostAtOnce),
            ProbeEveryMs = Milliseconds(map, "probeEvery"),
            Disabled = map.Flag("disabled", false),
        };
        map.Close();
        foreach (string node in plugged.Where(node => spec.Plugs[node].Count == 0))
        {
            plugs.Error(node, "names no plug; name the node's plugs, or remove the entry");
        }

        foreach (string name in s_secrets.Where(name => spec.Parameters.GetValueOrDefault(name, "") is { Length: > 0 } value
            && !SecretSource.IsReference(value)))
        {
            map.Error("parameters", $"'{name}' is a secret in plain text; put it into a file, and write file:secrets/NAME");
        }

        return spec;
    }

    private static FenceTargetsDocument ReadTargets(YamlMap map, bool isListed)
    {
        string[] names = map.OneOrMore("targets");
        Array.ForEach(names, name => map.RequireName("targets", name));
        var targets = new FenceTargetsDocument
        {
            Names = [.. names.Distinct().Order(StringComparer.Ordinal)],
            Pattern = map.Text("targetPattern") is { Length: > 0 } text ? text : null,
            Labels = map.Labels("targetLabels"),
            ListedByDevice = isListed,
        };
        if (targets is { Names.Count: 0, Pattern: null, Labels.Count: 0, ListedByDevice: false })
        {
            map.Error("targets", "is missing; select nodes with targets, targetPattern or targetLabels");
        }

        if (targets.Pattern is { } pattern && !IsPattern(pattern))
        {
            map.Error(
                "targetPattern",
                $"must be a regular expression of at most {MaxPattern} characters, without backreferences or lookaround");
        }

        return targets;
    }

    private static bool IsPattern(string pattern)
    {
        try
        {
            return pattern.Length <= MaxPattern && !pattern.Any(char.IsControl) && FencingLayout.Compile(pattern) is not null;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return false;
        }
    }

    private static List<FenceTopologyEntry> ReadTopology(
        YamlMap root, SortedDictionary<string, FenceDeviceSpec> devices, ConfigErrors errors)
    {
        List<FenceTopologyEntry> entries = [];
        HashSet<(string Selector, int Level)> seen = [];
        foreach (YamlMap map in root.Maps("topology"))
        {
            FenceTargetsDocument targets = ReadTargets(map, isListed: false);
            (YamlMap levels, string[] keys) = map.FreeMap("levels", errors);
            map.Close();
            if (keys.Length == 0)
            {
                map.Error("levels", "is missing; write them as in 'levels: { 1: [bmc-n1], 2: [pdu-a, pdu-b] }'");
            }

            foreach (string key in keys)
            {
                string[] names = levels.OneOrMore(key);
                bool isLevel = int.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out int level)
                    && level is >= 1 and <= MaxLevel;
                string? twice = FencingFields.Selectors(targets).FirstOrDefault(selector => !seen.Add((selector, level)));
                string? fault = !isLevel ? $"is not a level; use 1 to {MaxLevel}"
                    : twice is not null ? $"is set twice for {twice}; list all devices of a level in one place"
                    : names.Length is 0 or > FencingLayout.MaxDevicesOfALevel || names.Distinct().Count() < names.Length
                        ? $"must name 1 to {FencingLayout.MaxDevicesOfALevel} different devices"
                    : names.FirstOrDefault(name => !devices.ContainsKey(name)) is { } unknown
                        ? $"names '{unknown}', which is not among the devices of this file"
                    : null;
                if (fault is not null)
                {
                    levels.Error(key, fault);
                }

                entries.Add(new FenceTopologyEntry { Targets = targets, Level = level, Devices = names });
            }
        }

        return entries;
    }

    private static SortedDictionary<string, NodeProperties> ReadNodes(YamlMap root, ConfigErrors errors)
    {
        var nodes = new SortedDictionary<string, NodeProperties>(StringComparer.Ordinal);
        (YamlMap all, string[] names) = root.FreeMap("nodes", errors);
        foreach (string name in names)
        {
            all.RequireName(name, name);
            YamlMap map = all.Map(name);
            nodes[name] = ReadProperties(map);
            map.Close();
        }

        return nodes;
    }

    private static long? Milliseconds(YamlMap map, string key) =>
        map.Duration(key) is { } time ? (long)Math.Ceiling(time.TotalMilliseconds) : null;
}
