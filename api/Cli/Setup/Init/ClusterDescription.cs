using Cluster.Api.Planning.Input;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>How the nodes run <c>lockd</c>.</summary>
internal sealed record LockdDescription(int Port, IReadOnlyList<string> Spaces, IReadOnlyList<string> Options);

/// <summary>
/// The file that <c>clusterctl init</c> reads. Sections that go into clusterd.yaml unchanged are kept as YAML, and are validated
/// by the daemon (<see cref="DaemonCheck"/>).
/// </summary>
internal sealed record ClusterDescription
{
    private const int MaxPort = 65_535;

    private static readonly string[] s_sections = ["timing", "quorum", "fencing", "groups", "limits"];
    private static readonly string[] s_daemonKeys =
        ["logLevel", "logFormat", "log", "hooks", "archive", "telemetry", "kubernetes", "api", "members"];

    private static readonly string[] s_unitOptions = ["--membership-socket", "--client-socket", "--grpc-socket"];

    public required string Cluster { get; init; }

    public required IReadOnlyList<NodeDescription> Nodes { get; init; }

    public required EngineTraits Engine { get; init; }

    /// <summary>By section and key, each value as YAML.</summary>
    public required Dictionary<string, Dictionary<string, string>> Settings { get; init; }

    /// <summary>Further top-level keys of every node's file.</summary>
    public required IReadOnlyDictionary<string, YamlNode> Daemon { get; init; }

    /// <summary>Null for none.</summary>
    public required LockdDescription? Lockd { get; init; }

    public required int ApiPort { get; init; }

    /// <summary>Whether the API serves HTTPS on the node's address, instead of HTTP on loopback.</summary>
    public required bool IsApiRemote { get; init; }

    /// <summary>The fencing file as the description names it; null for none.</summary>
    public required string? FencingPath { get; init; }

    /// <exception cref="ConfigurationException">It can't be read, or is wrong.</exception>
    public static ClusterDescription Read(string path) => Of(YamlFile.Read(path), path);

    /// <exception cref="ConfigurationException">It is wrong.</exception>
    public static ClusterDescription Of(YamlNode? document, string path)
    {
        var errors = new ConfigErrors(path);
        var root = new YamlMap(document, "", errors);
        string cluster = root.RequiredText("cluster", "name the cluster");
        if (root.Has("cluster"))
        {
            root.RequireName("cluster", cluster);
        }

        string? word = root.Text("engine");
        EngineTraits? engine = word is null ? EngineTraits.Of(ConsensusEngine.BuiltIn) : EngineTraits.Find(word);
        if (engine is null)
        {
            root.Error("engine", $"'{word}' is not known; use {string.Join(" or ", EngineTraits.All.Select(each => each.Word))}");
        }

        YamlMap api = root.Map("api");
        var description = new ClusterDescription
        {
            Cluster = cluster,
            Engine = engine!,
            Nodes = NodeDescription.ReadAll(root, engine),
            Settings = ReadSettings(root.Map("settings")),
            Daemon = ReadDaemon(root.Map("daemon")),
            Lockd = ReadLockd(root, errors),
            ApiPort = api.Number("port", 1, MaxPort) ?? 7200,
            IsApiRemote = api.Flag("remote", false),
            FencingPath = root.Text("fencing"),
        };
        description.RefuseCommonAddresses(root);
        api.Close();
        root.Close();
        errors.ThrowIfAny();
        return description;
    }

    /// <summary>Whether a section is switched off by <c>false</c>.</summary>
    public static bool IsOff(YamlNode? node) =>
        node is YamlScalarNode { Value: { } text } && text.ToUpperInvariant() is "FALSE" or "NO" or "OFF";

    /// <summary>Nodes that share a machine count up from the given port of the API and of lockd.</summary>
    public int PortOf(NodeDescription node, int first) =>
        first + Nodes.TakeWhile(other => other.Id != node.Id).Count(other => other.Machine == node.Machine);

    public PeerAddress AddressOf(NodeDescription node, int first) => new(node.Addresses[0].Host, PortOf(node, first));

    public Dictionary<string, YamlNode> DaemonOf(NodeDescription node) =>
        node.Daemon.UnionBy(Daemon, pair => pair.Key).ToDictionary();

    public static string[] ReadLockdOptions(YamlMap map, string key)
    {
        string[] options = map.OneOrMore(key);
        foreach (string option in options)
        {
            // systemd splits the line at spaces, and it or a shell would interpret these within the line's quotes.
            if (option.Length == 0 || option.Any(c => char.IsWhiteSpace(c) || char.IsControl(c))
                || option.AsSpan().ContainsAny("\"'\\$`"))
            {
                map.Error(key, $"'{option}' is not one plain argument; write each as its own item, as in [--late-holder, fence]");
            }
            else if (s_unitOptions.Contains(option.Split('=')[0]))
            {
                map.Error(key, $"{option} is set by lockd.service; remove it");
            }
        }

        return options;
    }

    /// <summary>One machine's address can't go into the files of all.</summary>
    private void RefuseCommonAddresses(YamlMap root)
    {
        string[] words = [.. (Lockd?.Options ?? []).SelectMany(option => option.Split('=', 2))];
        foreach ((string option, string value) in words.Zip(words.Skip(1)))
        {
            if (option is "--listen" or "--advertise" or "--grpc-listen" && IsOfOneMachine(value))
            {
                root.Error("lockd", $"{option} {value} fits only one node; move it into that node's lockdOptions");
            }
        }

        if (root.Map("daemon").Map("api").Text("listen") is { } listen && IsOfOneMachine(listen))
        {
            root.Error("daemon", $"api.listen {listen} fits only one node; move it into that node's 'daemon'");
        }

        bool IsOfOneMachine(string text) => Nodes.Count > 1 && PeerAddress.TryParse(text, out PeerAddress address)
            && address.Host is not ("0.0.0.0" or "::" or "127.0.0.1" or "::1");
    }

    private static Dictionary<string, Dictionary<string, string>> ReadSettings(YamlMap settings)
    {
        Dictionary<string, Dictionary<string, string>> sections = [];
        foreach (string section in s_sections)
        {
            sections[section] = [];
            switch (settings.Node(section))
            {
                case YamlScalarNode profile when section == "timing":
                    sections[section]["profile"] = YamlText.Of(profile);
                    break;
                case YamlMappingNode keys:
                    foreach ((YamlNode key, YamlNode value) in keys.Children)
                    {
                        string name = key is YamlScalarNode { Value: { } text } ? YamlText.Scalar(text) : YamlText.Of(key);
                        sections[section][name] = YamlText.Of(value);
                    }

                    break;
                case not null:
                    settings.Error(section, "must be a mapping ('key: value' lines)");
                    break;
            }
        }

        if (sections["fencing"].ContainsKey("devices") || sections["fencing"].ContainsKey("identities"))
        {
            settings.Error("fencing", "takes settings only; devices go into the fencing file, and identities with their node");
        }

        settings.Close();
        return sections;
    }

    public static Dictionary<string, YamlNode> ReadDaemon(YamlMap daemon)
    {
        Dictionary<string, YamlNode> values = [];
        foreach (string key in s_daemonKeys)
        {
            if (daemon.Node(key) is { } value)
            {
                values[key] = value;
            }
        }

        foreach (string key in ((string[])["api", "members"]).Where(key => daemon.Map(key).Has("socket")))
        {
            daemon.Error(key, "can't set 'socket', because the units and clusterctl expect it in /run/cluster; remove it");
        }

        daemon.Close();
        return values;
    }

    private static LockdDescription? ReadLockd(YamlMap root, ConfigErrors errors)
    {
        YamlNode? node = root.Node("lockd");
        if (IsOff(node))
        {
            return null;
        }

        var map = new YamlMap(node, "lockd", errors);
        string[] spaces = map.OneOrMore("spaces");
        string[] options = ReadLockdOptions(map, "options");
        int port = map.Number("port", 1, MaxPort) ?? 7300;
        map.Close();
        foreach (string space in spaces.Where(space => !NodeRules.IsName(space) || space.Any(char.IsAsciiLetterUpper)))
        {
            map.Error("spaces", $"'{space}' is not a valid lock space name; use 1 to 64 characters of a-z 0-9 . _ -");
        }

        return new LockdDescription(port, [.. spaces.Distinct()], options);
    }
}
