using System.Net;
using Cluster.Consensus;
using Cluster.Runtime;

namespace Cluster.Api.Cli.Setup;

/// <summary>The text of a node's configuration files. Pure.</summary>
internal static class NodeFiles
{
    public static string Configuration(ClusterDescription cluster, NodeDescription node)
    {
        string certificate =
            $"certificate: {YamlText.Scalar(Share.CertificateOf(node.Name))}, key: {YamlText.Scalar(Share.KeyOf(node.Name))}";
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
            .. Api(cluster, node, certificate),
            $"  socket: {YamlText.Quoted(NodePlaces.Machine.ApiSocket)}",
            "members:",
            $"  socket: {YamlText.Quoted(NodePlaces.Machine.MemberSocket)}",
        ];
        Add("consensus", cluster.Engine.Engine == ConsensusEngine.BuiltIn ? null : $"{{ engine: {cluster.Engine.Word} }}");
        Add("watchdog", node.Watchdog);
        Add("poisonPill", node.PoisonPill);
        lines.AddRange(cluster.Daemon.Select(pair => $"{pair.Key}: {YamlText.Of(pair.Value)}"));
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

    /// <summary>Null for a node that runs no lockd.</summary>
    public static string? LockdOptions(ClusterDescription cluster, NodeDescription node)
    {
        if (cluster.Lockd is not { } lockd || node.IsArbiter)
        {
            return null;
        }

        PeerAddress address = cluster.AddressOf(node, lockd.Port);
        string[] advertise = Listen(address) == address ? [] : ["--advertise", address.ToString()];
        bool isChosen = lockd.Options.Any(option => option.Split('=', ':')[0] == "--networks");
        string[] networks = node.Addresses.Count > 1 && !isChosen ? ["--networks all"] : [];
        IEnumerable<string> spaces = lockd.Spaces.Select(name => $"--space {name}");
        string[] options = [$"--listen {Listen(address)}", .. advertise, .. networks, .. spaces, .. lockd.Options];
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
    private static PeerAddress Listen(PeerAddress address) =>
        IPAddress.TryParse(address.Host, out _)
            ? address
            : address with { Host = address.Host == "localhost" ? "127.0.0.1" : "0.0.0.0" };
}
