using System.Net;
using Cluster.Api.Planning.Input;
using Cluster.Consensus;
using Cluster.Runtime;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>One node of a <see cref="ClusterDescription"/>.</summary>
internal sealed record NodeDescription(uint Id, string Name, IReadOnlyList<PeerAddress> Addresses, NodeProperties Properties)
{
    private const int DefaultPort = 7100;

    public bool IsArbiter { get; init; }

    public bool IsAbsent { get; init; }

    /// <summary>The section as YAML; null for none.</summary>
    public string? Watchdog { get; init; }

    /// <summary>The section as YAML; null for none.</summary>
    public string? PoisonPill { get; init; }

    public IReadOnlyList<string> Identities { get; init; } = [];

    /// <summary>In addition to those of all nodes.</summary>
    public IReadOnlyList<string> LockdOptions { get; init; } = [];

    /// <summary>Top-level keys of its file, in place of those of all nodes.</summary>
    public IReadOnlyDictionary<string, YamlNode> Daemon { get; init; } = new Dictionary<string, YamlNode>();

    /// <summary>Equal for nodes that run on one machine.</summary>
    public string Machine =>
        Addresses[0].Host is var host && IPAddress.TryParse(host, out IPAddress? ip) && IPAddress.IsLoopback(ip)
        ? "localhost"
        : host;

    /// <summary>Reads <c>nodes</c>, and the keys beside it that are the nodes' defaults.</summary>
    public static List<NodeDescription> ReadAll(YamlMap root, EngineTraits? engine)
    {
        int port = root.Number("port", 1, ushort.MaxValue) ?? DefaultPort;
        (YamlNode? watchdog, YamlNode? pills) = (root.Node("watchdog"), root.Node("poisonPill"));
        List<NodeDescription> nodes = [];
        HashSet<PeerAddress> taken = [];
        foreach (YamlMap map in root.Maps("nodes"))
        {
            var node = new NodeDescription(
                (uint)(map.Number("id", 1, int.MaxValue) ?? nodes.Count + 1),
                map.RequiredText("name", "name the node"),
                ReadAddresses(map, port, taken),
                FencingFile.ReadProperties(map))
            {
                IsArbiter = map.Flag("arbiter", false),
                IsAbsent = map.Flag("absent", false),
                Watchdog = Section(map.Node("watchdog") ?? watchdog),
                PoisonPill = Section(map.Node("poisonPill") ?? pills),
                Identities = map.OneOrMore("identities"),
                LockdOptions = ClusterDescription.ReadLockdOptions(map, "lockdOptions"),
                Daemon = ClusterDescription.ReadDaemon(map.Map("daemon")),
            };
            map.Close();
            Check(map, node, nodes, engine);
            nodes.Add(node);
        }

        if (nodes.Count == 0)
        {
            root.Error("nodes", "is missing or empty; list each node, as in '- { name: n1, address: 10.0.0.1 }'");
        }

        return nodes;
    }

    /// <summary>Reads <c>HOST</c> or <c>HOST:PORT</c>; an IPv6 address needs brackets only before a port.</summary>
    public static PeerAddress? ParseAddress(string text, int port)
    {
        bool hasPort = text.StartsWith('[') ? !text.EndsWith(']') : text.Count(c => c == ':') == 1;
        if (!PeerAddress.TryParse(hasPort ? text : $"{text}:{port}", out PeerAddress address))
        {
            return null;
        }

        // The framework takes 10.0.1 for the address 10.0.0.1, and 10.0.0.256 for a host name.
        bool isIp = IPAddress.TryParse(address.Host, out IPAddress? ip);
        bool isMistyped = HostText.IsMistypedIp(address.Host)
            || (address.Host.All(c => char.IsAsciiDigit(c) || c == '.') && ip?.ToString() != address.Host);
        return isMistyped || (isIp && (ip!.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any))) ? null : address;
    }

    private static string? Section(YamlNode? node) => node is null || ClusterDescription.IsOff(node) ? null : YamlText.Of(node);

    private static void Check(YamlMap map, NodeDescription node, List<NodeDescription> earlier, EngineTraits? engine)
    {
        if (map.Has("name"))
        {
            map.RequireName("name", node.Name);
        }

        if (node.Name == "ca")
        {
            map.Error("name", "can't be 'ca': the node's certificate would have the file name of the CA's");
        }

        if (node.Name.Length > 0 && earlier.Exists(other => other.Name == node.Name))
        {
            map.Error("name", $"'{node.Name}' is used twice; give each node its own name");
        }

        if (earlier.Exists(other => other.Id == node.Id))
        {
            map.Error("id", $"{node.Id} is used twice; give each node its own id");
        }

        if (node.Properties.Votes > 1 && engine?.Refusal(EngineCapabilities.Weights, "more than one vote") is { } refusal)
        {
            map.Error("votes", refusal);
        }
    }

    private static List<PeerAddress> ReadAddresses(YamlMap map, int port, HashSet<PeerAddress> taken)
    {
        string key = map.Has("address") ? "address" : "addresses";
        string[] texts = [.. map.OneOrMore("address"), .. map.OneOrMore("addresses")];
        if (texts.Length == 0 || (map.Has("address") && map.Has("addresses")))
        {
            map.Error(key, "must be given once, as 'address: HOST' or 'addresses: [HOST, HOST]'");
        }

        List<PeerAddress> addresses = [];
        foreach (string text in texts)
        {
            if (ParseAddress(text, port) is not { } address)
            {
                map.Error(key, $"'{text}' is not an address that other nodes can reach; write HOST or HOST:PORT");
            }
            else if (!taken.Add(address))
            {
                map.Error(key, $"{address} is used twice; nodes on one machine need different ports");
            }
            else
            {
                addresses.Add(address);
            }
        }

        return addresses;
    }
}
