using Cluster.Runtime;
using Cluster.Transport;
using Cluster.Transport.Security;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Server.Configuration;

/// <content>Nodes and the API's addresses.</content>
internal static partial class ConfigurationFile
{
    private static List<NodeEntry> ReadNodes(YamlMap root, bool joined)
    {
        var nodes = new List<NodeEntry>();
        Dictionary<string, string> names = new(StringComparer.OrdinalIgnoreCase);
        HashSet<int> ids = [];
        HashSet<(PeerAddress Address, bool IsCanonical)> taken = [];
        IReadOnlyList<YamlMap> maps = root.Maps("nodes");
        foreach (YamlMap map in maps)
        {
            int? id = map.Number("id", 1, int.MaxValue);
            if (map.Node("id") is null)
            {
                map.Error("id", "is missing; number the nodes from 1, the same on every node");
            }

            string name = map.RequiredText("name", "name the node");
            if (name.Length > 0 && !PeerName.IsName(name))
            {
                map.Error("name", $"'{ConfigErrors.Shown(name)}' is not a name; write {PeerName.NameRule}");
            }

            List<PeerAddress> addresses = ReadAddresses(map, mayBeWildcard: maps.Count == 1 || (joined && name != root.Text("node")), joined ? [] : taken);
            if (id is { } number && !ids.Add(number))
            {
                map.Error("id", $"{id} is given twice; every node needs a number of its own");
            }

            // A node that joined may stand in the place of a founder that is gone, with its name and address.
            if (!joined && name.Length > 0 && !names.TryAdd(name, name))
            {
                string clash = names[name] == name ? "is given twice" : $"differs from '{names[name]}' only by case";
                map.Error("name", $"'{name}' {clash}; every node needs a name of its own");
            }

            bool arbiter = map.Flag("arbiter", false);
            if (arbiter && joined)
            {
                map.Error(
                    "arbiter",
                    "has no effect on a node that joined. Admit this one with 'clusterctl join --arbiter', or change a node with "
                    + "'clusterctl nodes set NODE --arbiter true'");
            }

            bool absent = map.Flag("absent", false);
            if (absent && joined)
            {
                map.Error("absent", "has no effect on a node that joined, because the cluster already exists; remove it");
            }

            map.Close();
            nodes.Add(new NodeEntry((uint)(id ?? 0), name, addresses, arbiter, absent));
        }

        int present = nodes.Count(node => !node.IsAbsent);
        if (!joined && 2 * present <= nodes.Count && nodes.Count > 0)
        {
            root.Error(
                "nodes",
                $"only {present} of {nodes.Count} are not marked absent, which is no majority, so the cluster could not bootstrap; list only the available nodes, and "
                + "add the others later with 'clusterctl join'");
        }

        if (nodes.Count > 0 && nodes.TrueForAll(node => node.IsArbiter))
        {
            root.Error("nodes", "are all arbiters, so no lock manager could run anywhere; let at least one be an ordinary node");
        }

        if (nodes.Count == 0)
        {
            root.Error("nodes", "is missing or empty; list the initial voters, the same on every node");
        }

        nodes.Sort((left, right) => left.Id.CompareTo(right.Id));
        return nodes;
    }

    /// <summary>Where the other nodes reach a node: <c>address</c> for one, <c>addresses</c> for several, the preferred one first.</summary>
    private static List<PeerAddress> ReadAddresses(YamlMap map, bool mayBeWildcard, HashSet<(PeerAddress Address, bool IsCanonical)> taken)
    {
        bool several = map.Has("addresses");
        string key = several ? "addresses" : "address";
        IReadOnlyList<string> texts = several
            ? map.Texts("addresses")
            : [map.RequiredText("address", "write where the other nodes reach it, e.g. 10.0.0.1:7101")];
        if (several && map.Has("address"))
        {
            map.Error("address", "is given beside 'addresses'; list all of them there");
        }

        if (several && texts.Count is 0 or > LinkIdentity.MaxAddresses)
        {
            map.Error("addresses", $"holds {texts.Count} addresses; give 1 to {LinkIdentity.MaxAddresses}, the preferred one first");
        }

        List<PeerAddress> addresses = [];
        HashSet<PeerAddress> own = [];
        foreach ((int index, string text) in texts.Index().Where(each => several || each.Item.Length > 0).Take(LinkIdentity.MaxAddresses))
        {
            const string OwnTwice = "is given twice; each address of a node is a path of its own";
            const string TakenTwice = "is given twice; every node needs addresses of its own";
            const string NoAddress = "is not an address; write host:port, e.g. 10.0.0.1:7101, or in quotes \"[fd00::1]:7101\"";
            if (text.Length == 0)
            {
                map.ErrorUnlessInUse(key, $"'' {NoAddress}", map.At(key, index));
                continue;
            }

            string? problem = !PeerAddress.TryParse(text, out PeerAddress address) ? NoAddress
                : addresses.Contains(address) ? OwnTwice
                : !taken.Add((address, IsCanonical: false)) ? TakenTwice
                : null;
            if (problem is not null)
            {
                map.Error(key, map.At(key, index), $"'{ConfigErrors.Shown(text)}' {problem}");
                continue;
            }

            addresses.Add(address);
            string? mistake = AddressRules.IsWildcard(address) && !mayBeWildcard
                    ? "is a wildcard, to which no other node can connect; write the address at which they reach this one"
                : !own.Add(AddressRules.Canonical(address)) ? OwnTwice
                : !taken.Add((AddressRules.Canonical(address), IsCanonical: true)) ? TakenTwice
                : AddressRules.Fault(text, address);
            if (mistake is not null)
            {
                map.ErrorUnlessInUse(key, $"'{ConfigErrors.Shown(text)}' {mistake}", map.At(key, index));
            }
            else if (AddressRules.IsWildcard(address))
            {
                map.Warn(key, $"'{text}' is a wildcard; write this node's own address before another node joins");
            }
            else if (AddressRules.Surprise(text, address) is { } read)
            {
                map.Warn(key, $"'{text}' is read as \"{read}\"; write that if it is meant");
            }
        }

        return addresses;
    }

    /// <summary>There is no default: links that trust everyone must be somebody's explicit wish.</summary>
    private static (PeerTlsFiles? Files, string? AuthorityKey) ReadPeerTls(YamlMap root, string directory)
    {
        const string TheTwoWays = "write the files of this node's certificate, 'peerTls: { ca: ca.crt, certificate: n1.crt, key: n1.key }' "
            + "(clusterctl pki makes them), or 'peerTls: plain' if any host that reaches the peer port may act as any node";
        YamlNode? node = root.Node("peerTls");
        if (node is YamlScalarNode { Value: "plain" or "Plain" or "PLAIN" })
        {
            return default;
        }

        if (node is not YamlMappingNode)
        {
            root.Error("peerTls", node is null ? $"is missing; {TheTwoWays}" : $"is neither a mapping nor the word plain; {TheTwoWays}");
            return default;
        }

        YamlMap map = root.Map("peerTls");
        string? authority = map.FullPath("ca", directory, "name the certificate of the cluster's CA (ca.crt)");
        string? certificate = map.FullPath("certificate", directory, "name this node's certificate (NODE.crt)");
        string? key = map.FullPath("key", directory, "name this node's private key (NODE.key)");
        string? authorityKey = map.FullPath("caKey", directory);
        map.Close();
        return (new PeerTlsFiles(authority ?? "", certificate ?? "", key ?? ""), authorityKey);
    }
}
