using System.Net;
using Cluster.Consensus;
using Cluster.Runtime;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>The text of a node's configuration files. Pure.</summary>
internal static class NodeFiles
{
    public static string Configuration(ClusterDescription cluster, NodeDescription node)
    {
        string certificate = Certificate(node.Name);
        Dictionary<string, YamlNode> daemon = cluster.DaemonOf(node);
        List<string> lines =
        [
            "# Written by 'clusterctl init'. docs/reference/configuration.md describes every key.",
            $"cluster: {YamlText.Scalar(cluster.Cluster)}",
            $"node: {YamlText.Scalar(node.Name)}",
            "",
            "# The initial members, the same on every node.",
            "nodes:",
            .. cluster.Nodes.Select(Member),
            "",
            $"dataDirectory: {YamlText.Quoted(NodePlaces.Machine.Data)}",
            $"peerTls: {{ ca: {Share.Authority}, {certificate} }}",
            "api:",
            .. Overridden(Api(cluster, node, certificate), daemon.GetValueOrDefault("api")),
            $"  socket: {YamlText.Quoted(NodePlaces.Machine.ApiSocket)}",
            "members:",
            .. Overridden([], daemon.GetValueOrDefault("members")),
            $"  socket: {YamlText.Quoted(NodePlaces.Machine.MemberSocket)}",
        ];
        Add("consensus", cluster.Engine.Engine == ConsensusEngine.BuiltIn ? null : $"{{ engine: {cluster.Engine.Word} }}");
        Add("watchdog", node.Watchdog);
        Add("poisonPill", node.PoisonPill);
        lines.AddRange(
            daemon.Where(pair => pair.Key is not ("api" or "members")).Select(pair => $"{pair.Key}: {YamlText.Of(pair.Value)}"));
        if (cluster.Settings.Values.Any(section => section.Count > 0))
        {
            lines.AddRange(["", "# Settings count only at bootstrap. Afterwards, change them with 'clusterctl settings'."]);
        }

        foreach ((string section, Dictionary<string, string> settings) in cluster.Settings)
        {
            string[] own = section == "fencing" && node.Identities.Count > 0
                ? [$"  identities: {YamlText.List(node.Identities)}"]
                : [];
            string[] keys = [.. settings.Select(pair => $"  {pair.Key}: {pair.Value}"), .. own];
            lines.AddRange(keys.Length > 0 ? [$"{section}:", .. keys] : keys);
        }

        return string.Join('\n', lines) + "\n";

        void Add(string key, string? value) => lines.AddRange(value is null ? [] : [$"{key}: {value}"]);
    }

    public static string Certificate(string node) =>
        $"certificate: {YamlText.Scalar(Share.CertificateOf(node))}, key: {YamlText.Scalar(Share.KeyOf(node))}";

    /// <summary>Null for a node that runs no lockd.</summary>
    public static string? LockdOptions(ClusterDescription cluster, NodeDescription node)
    {
        if (cluster.Lockd is not { } lockd || node.IsArbiter)
        {
            return null;
        }

        PeerAddress address = cluster.AddressOf(node, lockd.Port);
        string[] given = [.. lockd.Options, .. node.LockdOptions];
        bool Has(string name) => given.Any(option => option.Split('=', ':')[0] == name);
        string[] listen = Has("--listen") ? [] : [$"--listen {Listen(address)}"];
        string[] advertise = Listen(address) == address || Has("--listen") || Has("--advertise")
            ? []
            : ["--advertise", address.ToString()];
        string[] networks = node.Addresses.Count == 1 || Has("--networks") ? []
            : [Has("--listen") ? "--networks listen" : "--networks all"];
        IEnumerable<string> spaces = (lockd.Spaces.Count > 0 || Has("--space") ? lockd.Spaces : ["default"])
            .Where(name => !given.Zip(given.Skip(1)).Contains(("--space", name))).Select(name => $"--space {name}");
        string[] options = [.. listen, .. advertise, .. networks, .. spaces, .. given];
        return "# Written by 'clusterctl init', and read by lockd.service. 'lockd --help' lists all options.\n"
            + $"LOCKD_OPTIONS=\"{string.Join(' ', options)}\"\n";
    }

    /// <summary>The section <c>nodes</c> of the fencing file; empty if no node has votes or labels.</summary>
    public static string Properties(ClusterDescription cluster)
    {
        string[] lines =
        [
            .. from node in cluster.Nodes
               let parts = new[]
               {
                   node.Properties.Votes is { } votes ? $"votes: {votes}" : null,
                   node.Properties.Labels is { } labels ? $"labels: {YamlText.Map(labels)}" : null,
               }.OfType<string>().ToArray()
               where parts.Length > 0
               select $"  {YamlText.Scalar(node.Name)}: {{ {string.Join(", ", parts)} }}\n",
        ];
        return lines.Length == 0 ? "" : $"nodes:\n{string.Concat(lines)}";
    }

    private static string Member(NodeDescription node) =>
        $"  - {{ id: {node.Id}, name: {YamlText.Scalar(node.Name)}, "
        + $"addresses: {YamlText.List(node.Addresses.Select(address => address.ToString()))}"
        + $"{(node.IsArbiter ? ", arbiter: true" : "")}{(node.IsAbsent ? ", absent: true" : "")} }}";

    /// <summary>The lines of a section, in which the description's keys replace the generated ones.</summary>
    private static IEnumerable<string> Overridden(string[] lines, YamlNode? section) => section is not YamlMappingNode map
        ? lines
        : map.Children.Select(pair => $"  {YamlText.Of(pair.Key)}: {YamlText.Of(pair.Value)}")
            .UnionBy(lines, line => line.Split(':')[0]);

    private static string[] Api(ClusterDescription cluster, NodeDescription node, string certificate)
    {
        PeerAddress address = cluster.AddressOf(node, cluster.ApiPort);
        return cluster.IsApiRemote
            ? [
                $"  listen: \"{Listen(address)}\"",
                $"  advertise: \"https://{address}\"",
                $"  tls: {{ {certificate}, clients: {Share.Authority} }}",
            ]
            : [$"  listen: \"127.0.0.1:{address.Port}\""];
    }

    /// <summary>A name may resolve to loopback on its own machine, so a node that is known by name listens everywhere.</summary>
    public static PeerAddress Listen(PeerAddress address) =>
        IPAddress.TryParse(address.Host, out _)
            ? address
            : address with { Host = address.Host == "localhost" ? "127.0.0.1" : "0.0.0.0" };
}
