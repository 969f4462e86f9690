using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>
/// Gives each node the levels that Pacemaker would try. A level is carried over whole or not at all: what is left of one, such
/// as one of two power supplies, would count as proof that the node is off.
/// </summary>
internal sealed class TopologyTranslation(PacemakerConfig pacemaker, ImportedCluster cluster)
{
    private const int MaxLevels = 9;
    private const int MaxDevicesOfALevel = 16;

    private readonly ILookup<string, ImportedDevice> _bySource = cluster.Devices.ToLookup(device => device.Source.Id);
    private readonly List<ImportedDevice> _byPriority = [.. cluster.Devices.OrderByDescending(device => device.Priority)];
    private readonly HashSet<ImportedNode> _withoutTopology = [];

    public void Translate()
    {
        var matcher = new LevelMatcher(pacemaker, cluster);
        foreach (ImportedNode node in cluster.Nodes)
        {
            StonithLevel[]? levels = matcher.LevelsOf(node);
            if (levels is [])
            {
                AddAlternatives(node);
            }

            foreach (IGrouping<int, StonithLevel> level in (levels ?? []).GroupBy(each => each.Index))
            {
                AddLevel(node, level.Key, [.. level.SelectMany(each => each.Devices).Distinct()], level.First().Place);
            }

            if (!node.Levels.Values.Any(devices => devices.TrueForAll(device => !device.IsDisabled)))
            {
                cluster.Notes.ActionNeeded(
                    node.Place,
                    $"node {node.Name}",
                    "It has no usable fence device. If it fails, its locks stay blocked until it is confirmed to be off.",
                    "Add a device to fencing.yaml, or enable one.");
            }
        }

        matcher.Finish();
        KeepLists();
        RemoveUnused();
    }

    private static bool IsVeto(ImportedDevice device) => device.Kind == FenceAgentKind.Veto;

    // Without a topology Pacemaker tries one device after another, and waits for the watchdog only if there is none.
    private void AddAlternatives(ImportedNode node)
    {
        _withoutTopology.Add(node);
        bool hasOther = pacemaker.Devices.Exists(source => !SbdTranslation.IsWatchdog(source)
            && !DeviceTranslation.IsStopped(source) && HostSelection.MayFence(source, node.Name));
        ImportedDevice[] devices =
        [
            .. _byPriority.Where(device => device.Targets.Contains(node.Name) && !IsVeto(device))
                .Where(device => device.Agent != "watchdog" || !hasOther),
        ];
        foreach (ImportedDevice device in devices.Take(MaxLevels))
        {
            node.Levels[node.Levels.Count + 1] = [device];
        }

        if (devices.Length > MaxLevels)
        {
            cluster.Notes.Dropped(
                devices[MaxLevels].Source.Place,
                $"{devices.Length - MaxLevels} of the devices of {node.Name}",
                $"A node has at most {MaxLevels} levels.",
                "Check its levels in fencing.yaml.");
        }
    }

    private void AddLevel(ImportedNode node, int index, string[] ids, Place place)
    {
        string subject = $"level {index} of {node.Name}";
        ImportedDevice? Of(string id) => _bySource[id].FirstOrDefault(device => device.Targets.Contains(node.Name));
        List<ImportedDevice> devices = [.. ids.Select(Of).OfType<ImportedDevice>()];
        string? fault = Array.Find(ids, id => Of(id) is null) is { } missing
            ? $"It needs {missing}, which is not defined, is left out, or does not have the node among its targets."
            : devices.TrueForAll(IsVeto) ? "Its devices stop nothing."
            : devices.Count > MaxDevicesOfALevel ? $"A level has at most {MaxDevicesOfALevel} devices."
            : null;
        if (fault is not null)
        {
            cluster.Notes.ActionNeeded(place, $"{subject} is left out", fault, "Correct that and import again.");
            return;
        }

        // Here the first device sets the delay of the whole level.
        node.Levels[index] = [.. devices.OrderByDescending(device => device.Timing.DelayFor(node.Name).Max)];
        if (devices.Count(device => device.Timing.DelayFor(node.Name).Max > TimeSpan.Zero) > 1)
        {
            cluster.Notes.Changed(
                place, subject, "Its devices act at once, after the longest of their delays.", "Raise that if you need the sum.");
        }
    }

    // A device that lists its targets applies, alone, to every node that the topology does not name. That is safe only if no
    // level pairs it with another device, and if no node was left without levels on purpose.
    private void KeepLists()
    {
        List<ImportedDevice> listing = _byPriority.FindAll(device => device.ListsTargets);
        bool isSafe = listing.Count <= MaxLevels && cluster.Nodes.All(node => node.Levels.Count > 0);
        int level = 0;
        foreach (ImportedDevice device in listing)
        {
            device.ListsTargets = isSafe
                && !pacemaker.Levels.Exists(each => each.Devices.Contains(device.Source.Id))
                && _withoutTopology.Count > 0;
            if (!device.ListsTargets)
            {
                cluster.Notes.Changed(
                    device.Source.Place,
                    $"device {device.Source.Id}",
                    "It is not asked for its list of machines: the topology names the nodes that it is used for.",
                    "Check with 'clusterctl readiness' that it knows them.");
                continue;
            }

            // Pacemaker passes the node's exact name. The list alone would also match n1.test for n1.
            device.Level = ++level;
            foreach (string node in device.Targets)
            {
                device.Plugs.TryAdd(node, [node]);
            }
        }

        foreach (ImportedNode node in _withoutTopology)
        {
            node.IsLeftToDevices = node.Levels.Count > 0 && node.Levels.Values.All(devices => devices[0].ListsTargets);
        }
    }

    // A device's own targets count for a node that the topology does not name, so such a node must not be among them.
    private void RemoveUnused()
    {
        foreach (ImportedDevice device in cluster.Devices.ToArray())
        {
            bool IsUsedFor(ImportedNode node) => node.Levels.Values.Any(devices => devices.Contains(device));
            bool unfences = device.Kind == FenceAgentKind.Fabric || device.Parameters.ContainsKey("agentKind");
            ImportedNode[] unused = [.. device.Targets.Select(name => cluster.Find(name)!).Where(node => !IsUsedFor(node))];
            foreach (ImportedNode node in unused)
            {
                // Pacemaker unfences with a device even if the node's levels do not name it.
                if (!(unfences && node is { Levels.Count: > 0, IsLeftToDevices: false }))
                {
                    device.Targets.Remove(node.Name);
                }
            }

            if (device.Targets.Count == 0)
            {
                cluster.Devices.Remove(device);
            }

            if (unused.Length > 0)
            {
                cluster.Notes.Dropped(
                    device.Source.Place,
                    $"{device.Source.Id} for fencing {string.Join(", ", unused.Select(node => node.Name))}",
                    "It is in none of the node's levels. A node with a topology uses only that, the watchdog stands in only "
                        + "where there is no other device, and a veto does not count alone.",
                    "To use it, add it to the node's levels.");
            }
        }
    }
}
