using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>The options of dlm.conf, and its fence devices restated as Pacemaker's devices and levels.</summary>
internal static class DlmTranslation
{
    private const int MaxLevels = 9;

    public static void Translate(DlmConfig dlm, PacemakerConfig pacemaker, ImportedCluster cluster)
    {
        Options(dlm.Options, cluster);
        if (pacemaker.Devices.Count + pacemaker.Levels.Count > 0)
        {
            dlm.Devices.ForEach(device => cluster.Notes.ActionNeeded(
                device.Place,
                $"device {device.Name}",
                "Pacemaker has fence devices too, and only those are imported.",
                "If the locks need this device, import dlm.conf without --cib and --pcs, and merge the two fencing files."));
            return;
        }

        // Devices are tried in order. Neighbours such as foo:1 and foo:2 must both succeed.
        Dictionary<ImportedNode, (int Index, string? Group)> last = [];
        foreach (DlmDevice device in dlm.Devices)
        {
            string? group = device.Name.Split(':') is [string stem, _, ..] ? stem : null;
            foreach ((ImportedNode node, string id, Place place) in Restate(device, pacemaker, cluster))
            {
                (int index, string? previous) = last.GetValueOrDefault(node);
                index += group is not null && group == previous ? 0 : 1;
                last[node] = (index, group);
                pacemaker.Add(index <= MaxLevels
                    ? new StonithLevel(index, LevelTarget.Name, node.Name, [id], place)
                    : throw place.Error($"{node.Name} has more than {MaxLevels} alternative devices. Remove some."));
            }
        }
    }

    private static List<(ImportedNode Node, string Id, Place Place)> Restate(
        DlmDevice device, PacemakerConfig pacemaker, ImportedCluster cluster)
    {
        List<(ImportedNode Node, DlmConnection Line)> connected = [];
        foreach (DlmConnection line in device.Connections)
        {
            if (cluster.Nodes.FirstOrDefault(each => each.OriginalId == line.NodeId) is { } node)
            {
                connected.Add((node, line));
            }
            else
            {
                cluster.Notes.Dropped(line.Place, $"node={line.NodeId}", "No node has this id.", "Check corosync.conf.");
            }
        }

        string name = DeviceNames.Valid(device.Name);
        if (connected.TrueForAll(each => each.Line.Parameters is [{ Name: "port" or "plug" }]))
        {
            string map = string.Join(
                ';', connected.Select(each => $"{each.Node.Name}:{HostSyntax.Escaped(each.Line.Parameters[0].Value)}"));
            pacemaker.Add(Stonith(device, name, [new Setting("pcmk_host_map", map, device.Place)]));
            return connected.ConvertAll(each => (each.Node, name, each.Line.Place));
        }

        return connected.ConvertAll(each =>
        {
            (ImportedNode node, DlmConnection line) = each;
            string id = DeviceNames.Valid($"{name}-{node.Name}");
            pacemaker.Add(Stonith(device, id, [.. line.Parameters, new Setting("pcmk_host_list", node.Name, line.Place)]));
            return (node, id, line.Place);
        });
    }

    private static StonithDevice Stonith(DlmDevice device, string id, Setting[] own)
    {
        var stonith = new StonithDevice(id, device.Agent, device.Place);
        foreach (Setting parameter in device.Parameters.Concat(own))
        {
            stonith.Parameters.Set(parameter);
        }

        if (device.Unfences)
        {
            stonith.Meta.Set(new Setting("provides", "unfencing", device.Place));
        }

        return stonith;
    }

    private static void Options(SettingBag options, ImportedCluster cluster)
    {
        foreach (Setting option in options.All)
        {
            switch (option.Name, PacemakerValues.Integer(option.Value))
            {
                case ("post_join_delay", >= 10 and <= 600 and int seconds):
                    cluster.Settings["timing.startupGrace"] = TimeSpan.FromSeconds(seconds);
                    break;
                case ("post_join_delay", _):
                    cluster.Notes.Dropped(option, "It is not from 10 to 600 seconds.", "Set timing.startupGrace if needed.");
                    break;
                case ("enable_startup_fencing", 0):
                    PolicyTranslation.WaitAtStartup(option, cluster);
                    break;
                case ("enable_fencing" or "enable_quorum_fencing" or "enable_quorum_lockspace" or "repeat_failed_fencing"
                    or "enable_startup_fencing", 1):
                    // This product does the same.
                    break;
                case ("enable_fencing" or "enable_quorum_fencing" or "enable_quorum_lockspace" or "repeat_failed_fencing", _):
                    cluster.Notes.Dropped(
                        option,
                        "Locks are recovered only with quorum, and fencing is repeated until there is evidence.",
                        "Give every node a fence device, or confirm a failed node with 'clusterctl confirm'.");
                    break;
                default:
                    cluster.Notes.Dropped(option.Place, option.Name, KernelLockAdvice.ForOption(option.Name, option.Value));
                    break;
            }
        }
    }
}
