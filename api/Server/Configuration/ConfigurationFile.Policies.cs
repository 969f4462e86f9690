using Cluster.Api.Contract;
using Cluster.Api.Server.Settings;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Storage;
using Cluster.Transport.Security;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Server.Configuration;

/// <content>Timing and fencing.</content>
internal static partial class ConfigurationFile
{
    private static MembershipTiming ReadTiming(YamlMap root, List<NodeEntry> nodes)
    {
        YamlNode? node = root.Node("timing");
        if (node is null)
        {
            return Profile("lan")!;
        }

        if (node is YamlScalarNode word)
        {
            if (Profile(word.Value) is { } named)
            {
                return named;
            }

            string profiles = string.Join(", ", ClusterSettings.Profiles);
            root.Error("timing", $"'{word.Value}' is not known; write {profiles}, or a mapping of single settings");
            return MembershipTiming.Lan;
        }

        YamlMap map = root.Map("timing");
        string? profileWord = map.Text("profile");
        MembershipTiming? profile = Profile(profileWord ?? "lan");
        if (profile is null)
        {
            string others = string.Join(", ", ClusterSettings.Profiles.SkipLast(1));
            map.Error("profile", $"'{profileWord}' is not known; write {others} or {ClusterSettings.Profiles[^1]}");
            profile = MembershipTiming.Lan;
        }

        MembershipTiming timing = ReadRows(map, SettingTable.Timing, new ClusterSettings { Timing = profile }, nodes).Timing;
        map.Close();
        try
        {
            timing.Validate();
        }
        catch (ArgumentException error)
        {
            root.Error("timing", error.Message);
        }

        return timing;
    }

    private static MembershipTiming? Profile(string? word) =>
        string.IsNullOrEmpty(word) ? null : ClusterSettings.InitialTimingOf(word.ToLowerInvariant());

    /// <summary>Reads a section that has settings only.</summary>
    private static ClusterSettings ReadSection(YamlMap map, SettingSection section, List<NodeEntry> nodes)
    {
        ClusterSettings initial = new() { Groups = new GroupPolicy { KillAfter = GroupPolicy.InitialKillAfter } };
        ClusterSettings settings = ReadRows(map, section, initial, nodes);
        map.Close();
        return settings;
    }

    private static ClusterSettings ReadRows(
        YamlMap map, SettingSection section, ClusterSettings defaults, List<NodeEntry> nodes) =>
        section.Rows.Aggregate(defaults, (settings, row) => (object?)(row.Kind switch
        {
            SettingKind.Duration when row.IsPositive => Positive(map, row.Name, (TimeSpan)row.Get(defaults)),
            SettingKind.Duration => map.Duration(row.Name),
            SettingKind.Count => map.Number(row.Name, 1, int.MaxValue),
            SettingKind.Ratio => map.Ratio(row.Name),
            SettingKind.Flag => map.Flag(row.Name, otherwise: (bool)row.Get(defaults)),
            SettingKind.Word =>
                map.Word(row.Name, row.Words.OrderBy(each => each.Word, StringComparer.Ordinal).ToDictionary(each => each.Word))
                    ?.Value,
            SettingKind.Node => ReadNodeId(map, row.Name, nodes),
            _ => map.Text(row.Name),
        }) is { } value ? row.With(settings, value) : settings);

    private static NodeId? ReadNodeId(YamlMap map, string key, List<NodeEntry> nodes)
    {
        string? name = map.Text(key);
        NodeEntry? found = nodes.Find(node => node.Name == name);
        if (name is not null && found is null)
        {
            string names = string.Join(", ", nodes.Select(node => node.Name));
            map.Error(key, $"'{name}' is not among the nodes ({names}); name one of them");
        }

        return found is null ? null : new NodeId(found.Id);
    }

    /// <summary>What is the same on all nodes must fit together from the start; later, changes are checked by the same rules.</summary>
    private static void CheckTogether(YamlMap root, ConfigErrors errors, FileSettings settings, List<NodeEntry> nodes)
    {
        var numbers = new NodeNumbers([.. nodes.Select(node => (new NodeId(node.Id), node.Name))]);
        foreach (string problem in errors.Any ? [] : SettingsRules.Validate(settings.Values))
        {
            string? key = settings.CauseOf(problem, numbers);
            errors.Add(
                key is null ? root.At("timing") : new Mark(0, settings.Lines[key], 1),
                key is null ? "settings" : SettingsKeys.WithoutUnit(key),
                problem);
        }
    }

    /// <summary>The line of each setting that the file names, by the API's key.</summary>
    private static Dictionary<string, long> SettingLines(YamlMap root)
    {
        var lines = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (string section in root.Keys())
        {
            if (SettingsKeys.Canonical($"{section}.profile") is { } profile && root.Node(section) is YamlScalarNode)
            {
                lines[profile] = root.At(section).Line;
            }
            else if (SettingsKeys.Types.Keys.Any(key => key.StartsWith($"{section}.", StringComparison.Ordinal)) && root.Node(section) is YamlMappingNode)
            {
                YamlMap map = root.Map(section);
                foreach (string name in map.Keys())
                {
                    if (SettingsKeys.Canonical($"{section}.{name}") is { } key)
                    {
                        lines[key] = map.At(name).Line;
                    }
                }
            }
        }

        return lines;
    }

    private static LogConfiguration ReadLog(YamlMap map)
    {
        var defaults = new CompactionPolicy();
        int segment = map.Number("segmentKib", 64, WriteAheadLogOptions.MaxSegmentBytes / 1024) ?? DefaultSegmentKib;
        CompactionPolicy policy = defaults with
        {
            Entries = map.Number("snapshotAfterEntries", 100, int.MaxValue) ?? defaults.Entries,
            Bytes = 1024L * (map.Number("snapshotAfterKib", 64, int.MaxValue) ?? (int)(defaults.Bytes / 1024)),
        };
        map.Close();
        return new LogConfiguration(segment * 1024, policy);
    }

    private const int DefaultSegmentKib = 16 * 1024;

    private static FencePolicy ReadPolicy(YamlMap map, List<NodeEntry> nodes)
    {
        ClusterSettings initial = new() { Fencing = new FencePolicy { RevokeRemoved = true } };
        FencePolicy policy = ReadRows(map, SettingTable.Fencing, initial, nodes).Fencing;
        if (policy.RetryMax < policy.RetryMin)
        {
            map.Error("retryMax", "is less than retryMin; make it at least as long");
        }

        return policy;
    }

    private static TimeSpan Positive(YamlMap map, string key, TimeSpan otherwise)
    {
        TimeSpan value = map.Duration(key) ?? otherwise;
        if (value <= TimeSpan.Zero)
        {
            map.Error(key, "must be greater than zero");
        }

        return value;
    }

    private static List<FenceDevice> ReadDevices(YamlMap fencing, List<NodeEntry> nodes, Dictionary<string, long> lines)
    {
        var devices = new List<FenceDevice>();
        ILookup<string, string> names = nodes.ToLookup(node => node.Name, node => node.Name, StringComparer.OrdinalIgnoreCase);
        foreach (YamlMap map in fencing.Maps("devices"))
        {
            string name = map.RequiredText("name", "give the device a name of its own");
            lines.TryAdd(name, map.At("name").Line);
            string agent = map.RequiredText("agent", "name the fencing plug-in, e.g. ipmi");
            IReadOnlyList<string> targets = map.Texts("targets");
            if (targets.Count == 0)
            {
                map.Error("targets", "is missing or empty; list the nodes that the device can fence, e.g. [n2]");
            }

            // Nodes join while the cluster runs, so a target need not be among the founders; but it must be able to be a node.
            foreach ((int index, string target) in targets.Index())
            {
                string? problem = !PeerName.IsName(target) ? $"is not a node's name; write {PeerName.NameRule}"
                    : names.Contains(target) && !names[target].Contains(target) ? $"differs from the node '{names[target].First()}' by case; write that name"
                    : null;
                if (problem is not null)
                {
                    map.Error("targets", map.At("targets", index), $"'{ConfigErrors.Shown(target)}' {problem}");
                }
            }

            int level = map.Number("level", 1, 9) ?? 1;
            IReadOnlyDictionary<string, string> parameters = map.StringMap("parameters");
            foreach (string foreign in parameters.Keys.Where(key => key.StartsWith("pcmk_", StringComparison.Ordinal)))
            {
                map.Warn("parameters", $"'{foreign}' is Pacemaker's, and has no effect here; 'clusterd --check' names its counterpart");
            }

            map.Close();
            devices.Add(new FenceDevice(name, agent, targets, parameters, level));
        }

        return devices;
    }
}
