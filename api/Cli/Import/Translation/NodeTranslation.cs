using System.Globalization;
using System.Net;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Transport;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>The cluster's name, and its nodes with their links and votes.</summary>
internal static class NodeTranslation
{
    public const int MaxNodes = 256;

    public static ImportedCluster Translate(string? name, CorosyncConfig? corosync, PacemakerConfig pacemaker, Notes notes)
    {
        int[] links = LinksByPreference(corosync, notes);
        List<ImportedNode> nodes = corosync is { Nodes.Count: > 0 }
            ? [.. corosync.Nodes.Take(MaxNodes + 1).Select(node => FromCorosync(node, links, pacemaker, notes))]
            : FromPacemaker(pacemaker, notes);
        Check(nodes);
        var cluster = new ImportedCluster(name ?? ClusterName(corosync, pacemaker, notes), nodes, notes);
        corosync?.Keys.Take("totem.cluster_name");
        foreach (PacemakerNode stale in pacemaker.Nodes.Where(node => cluster.Find(node.Name) is null))
        {
            notes.Dropped(stale.Place, $"node {stale.Name}", "It is not in corosync.conf.", "Add it if it is still a member.");
        }

        if (nodes.Find(node => node.OriginalId > NodeRules.MaxNumber) is { } large)
        {
            notes.Changed(
                large.Place, "nodeid", $"A node's number is at most {NodeRules.MaxNumber}.", "The nodes are numbered from 1.");
        }

        return cluster;
    }

    /// <summary>The value of a key of corosync.conf that must be a number, or corosync would not start.</summary>
    public static uint? Number(Setting? setting) => setting is null ? null
        : uint.TryParse(setting.Value, CultureInfo.InvariantCulture, out uint number) ? number
        : throw setting.Place.Error($"'{setting.Name}' must be a whole number. A comment needs a line of its own.");

    private static string ClusterName(CorosyncConfig? corosync, PacemakerConfig pacemaker, Notes notes)
    {
        Setting? name = corosync?.Keys.Peek("totem.cluster_name") ?? pacemaker.Properties.Peek("cluster-name");
        if (name is null)
        {
            notes.Changed(pacemaker.Place, "the cluster's name", "Without one, it is 'cluster'.", "Set it with --name.");
        }

        return name is null ? "cluster"
            : PeerName.IsName(name.Value) ? name.Value
            : throw name.Place.Error($"a cluster's name has {PeerName.NameRule}. Choose another with --name.");
    }

    private static void Check(List<ImportedNode> nodes)
    {
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase);
        HashSet<string> addresses = new(StringComparer.OrdinalIgnoreCase);
        HashSet<uint> ids = [];
        foreach (ImportedNode node in nodes)
        {
            string? fault = names.Count == MaxNodes ? $"there are more than {MaxNodes} nodes, the limit of an import."
                : !PeerName.IsName(node.Name) ? $"a node's name has {PeerName.NameRule}. Rename this node in every input."
                : !names.Add(node.Name) ? $"node {node.Name} is defined twice. Remove one definition."
                : node.OriginalId is { } id && (id == 0 || !ids.Add(id)) ? $"node {node.Name} needs an id of its own, from 1."
                : !node.Addresses.TrueForAll(addresses.Add) ? $"node {node.Name} repeats an address. Give each link its own."
                : null;
            if (fault is not null)
            {
                throw node.Place.Error(fault);
            }
        }
    }

    // In passive mode knet prefers the highest priority, then the lowest number. The other modes ignore priorities.
    private static int[] LinksByPreference(CorosyncConfig? corosync, Notes notes)
    {
        Dictionary<uint, uint> priorities = [];
        foreach (SettingBag link in corosync?.Interfaces ?? [])
        {
            uint number = Number(link.Take("linknumber", "ringnumber")) ?? 0;
            priorities[number] = Number(link.Take("knet_link_priority")) ?? 1;
            foreach (Setting other in link.Rest)
            {
                QuorumTranslation.Transport(other.Place, $"{other.Name} of link {number}", notes);
            }
        }

        bool isPassive = corosync?.Keys.Peek("totem.link_mode")?.Value is null or "passive";
        return
        [
            .. Enumerable.Range(0, LinkIdentity.MaxAddresses)
                .OrderByDescending(link => isPassive ? priorities.GetValueOrDefault((uint)link, 1u) : 1u),
        ];
    }

    private static ImportedNode FromCorosync(SettingBag keys, int[] links, PacemakerConfig pacemaker, Notes notes)
    {
        uint? id = Number(keys.Take("nodeid"));
        Setting[] addresses = [.. links.Select(link => keys.Take($"ring{link}_addr")).OfType<Setting>()];
        if (addresses.Length == 0)
        {
            throw keys.Place.Error("this node has no address. Add 'ring0_addr'.");
        }

        if (Array.Find(addresses, address => Uri.CheckHostName(address.Value) == UriHostNameType.Unknown) is { } bad)
        {
            throw bad.Place.Error($"'{bad.Name}' must be one host name or IP address. A comment needs a line of its own.");
        }

        if (Array.Find(addresses, address => HostText.IsMistypedIp(address.Value)) is { } mistyped)
        {
            throw mistyped.Place.Error($"'{mistyped.Name}' {HostText.MistypedIp}.");
        }

        // Without a name, Pacemaker takes ring0_addr if that is a host name, and otherwise the machine's own name.
        string name = keys.Take("name")?.Value
            ?? pacemaker.Nodes.Find(node => node.Id == id?.ToString(CultureInfo.InvariantCulture))?.Name
            ?? (keys.Peek("ring0_addr")?.Value is { } host && !IPAddress.TryParse(host, out _) ? host : null)
            ?? throw keys.Place.Error("this node has no name. Add 'name', or also import the CIB with --cib.");
        var node = new ImportedNode(name, keys.Place) { OriginalId = id };
        node.Addresses.AddRange(addresses.Select(address => address.Value));
        if (keys.Take("quorum_votes") is { } votes && Number(votes) is { } count)
        {
            node.Votes = (int)Math.Clamp(count, 1, ClusterConfiguration.MaxVotes);
            if (node.Votes != count)
            {
                notes.ActionNeeded(
                    votes.Place,
                    $"quorum_votes of {name}",
                    $"A voter has 1 to {ClusterConfiguration.MaxVotes} votes, so this node has {node.Votes}.",
                    "Check with 'clusterctl quorum simulate' which failures the cluster survives.");
            }
        }

        foreach (Setting other in keys.Rest)
        {
            notes.Dropped(other.Place, $"{other.Name} of {name}", "The key is unknown.", "Check its spelling.");
        }

        return node;
    }

    private static List<ImportedNode> FromPacemaker(PacemakerConfig pacemaker, Notes notes)
    {
        bool isListed = pacemaker is { IsCib: true, Nodes.Count: > 0 };
        IEnumerable<PacemakerNode> found = isListed
            ? pacemaker.Nodes
            : pacemaker.Nodes.Concat(Mentioned(pacemaker)).DistinctBy(node => node.Name, StringComparer.OrdinalIgnoreCase);
        List<ImportedNode> nodes =
        [
            .. found.Take(MaxNodes + 1).Select(node => new ImportedNode(node.Name, node.Place)
            {
                OriginalId = uint.TryParse(node.Id, CultureInfo.InvariantCulture, out uint id) ? id : null,
                Addresses = { node.Name },
            }),
        ];
        if (nodes.Count == 0)
        {
            throw new CliException(
                ExitCode.Usage, "The input names no node. Add --corosync FILE with a nodelist, or --cib FILE.");
        }

        notes.ActionNeeded(
            pacemaker.Place,
            "nodes, addresses, votes and two-node mode",
            "No nodelist of corosync.conf was given, so each node's name is taken as its address"
                + (isListed ? "." : ", and only the nodes that devices and levels name are known."),
            "Import again with --corosync, or check the nodes in cluster.yaml.");
        return nodes;
    }

    private static IEnumerable<PacemakerNode> Mentioned(PacemakerConfig pacemaker) =>
        pacemaker.Devices
            .SelectMany(device => HostSelection.NamesIn(device).Select(name => (Name: name, device.Place)))
            .Concat(pacemaker.Levels.Where(level => level.Kind == LevelTarget.Name)
                .Select(level => (Name: level.Target, level.Place)))
            .Select(each => new PacemakerNode(each.Name, "", each.Place, null));
}
