using Cluster.Api.Server.Settings;
using Cluster.Api.Server.Telemetry;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Transport.Security;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Server.Configuration;

/// <summary>Reads and checks the daemon's YAML file. Strict: a key that is not known is an error, because a typing error must not become a default.</summary>
internal static partial class ConfigurationFile
{
    private const int LongestSocketPath = 107; // sockaddr_un, unix(7)

    private static readonly IReadOnlyDictionary<string, LogLevel> LogLevels = new Dictionary<string, LogLevel>(StringComparer.Ordinal)
    {
        ["trace"] = LogLevel.Trace,
        ["debug"] = LogLevel.Debug,
        ["information"] = LogLevel.Information,
        ["warning"] = LogLevel.Warning,
        ["error"] = LogLevel.Error,
        ["critical"] = LogLevel.Critical,
        ["info"] = LogLevel.Information,
        ["warn"] = LogLevel.Warning,
    };

    /// <exception cref="ConfigurationException">The file can't be read, or something in it is wrong.</exception>
    public static DaemonConfiguration Load(string path) => Parse(YamlFile.ReadText(path, "Name a readable file with --config."), path);

    /// <summary>The words that <c>--log-level</c> and <c>logLevel</c> take.</summary>
    public static IReadOnlyDictionary<string, LogLevel> LogLevelWords => LogLevels;

    internal static DaemonConfiguration Parse(string text, string path) =>
        Parse(mistakes => YamlFile.Parse(text, path, mistakes), path) with { Text = text, Placement = PodEnvironment.PlacementIn(text) };

    private static DaemonConfiguration Parse(Func<ISet<(long, string)>, YamlNode?> read, string path)
    {
        HashSet<(long, string)> mistakes = [];
        YamlNode? document = read(mistakes);
        var errors = new ConfigErrors(path);
        var root = new YamlMap(document, "", errors);
        string directory = Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/";
        errors.IsInUse = HasData(root, directory);
        foreach ((long line, string cause) in mistakes)
        {
            errors.AddUnlessInUse(line, cause);
        }

        if (mistakes.Count > 0)
        {
            errors.ThrowIfAny();
        }

        string cluster = root.RequiredText("cluster", "name the cluster, the same on every node");
        if (cluster.Length > 0 && !PeerName.IsName(cluster))
        {
            root.Error("cluster", $"'{ConfigErrors.Shown(cluster)}' is not a name; write {PeerName.NameRule}");
        }

        string nodeName = root.RequiredText("node", "name this node as in 'nodes'");
        bool joined = root.Flag("joined", false);
        List<NodeEntry> nodes = ReadNodes(root, joined);

        // The founders have lower numbers: of two of one name, the later one is this node.
        NodeEntry? self = nodes.LastOrDefault(node => node.Name == nodeName);
        if (self is null && nodeName.Length > 0 && nodes.Count > 0)
        {
            root.Error("node", $"'{nodeName}' is not among the nodes ({string.Join(", ", nodes.Select(node => node.Name))}); name one of them");
        }

        string data = DataDirectory(root, directory);
        (PeerTlsFiles? peerTls, string? authorityKey) = ReadPeerTls(root, directory);
        YamlMap apiMap = root.Map("api");
        ApiConfiguration? api = ReadApi(apiMap, directory);
        YamlMap members = root.Map("members");
        string memberSocket = SocketPath(members, "/run/cluster/members.sock", directory);
        uint? memberGroup = MemberGroupKey.Read(members);
        TimeSpan restartGrace = members.Duration("restartGrace") ?? DaemonConfiguration.DefaultRestartGrace;
        if (restartGrace.TotalSeconds is < 1 or > 60)
        {
            members.Error("restartGrace", "must be from 1s to 60s: a node that fails during a restart blocks its locks that long");
        }

        members.Close();
        if (api is not null)
        {
            CheckListeners(apiMap, api, self, joined ? [] : nodes);
            if (api.Socket == memberSocket)
            {
                members.ErrorUnlessInUse("socket", $"{memberSocket} is api.socket too; give each socket its own path");
            }
        }

        MembershipTiming timing = ReadTiming(root, nodes);
        YamlMap fencing = root.Map("fencing");
        FencePolicy policy = ReadPolicy(fencing, nodes);
        var deviceLines = new Dictionary<string, long>(StringComparer.Ordinal);
        IReadOnlyList<FenceDevice> devices = ReadDevices(fencing, nodes, deviceLines);
        string? plugIns = fencing.FullPath("plugIns", directory);
        IReadOnlyList<string>? identities = fencing.Has("identities") ? fencing.Texts("identities") : null;
        fencing.Close();
        YamlMap quorumMap = root.Map("quorum");
        QuorumPolicy quorum = ReadSection(quorumMap, SettingTable.Quorum, nodes).Quorum;
        GroupPolicy groups = ReadSection(root.Map("groups"), SettingTable.Groups, nodes).Groups;
        HistoryLimits limits = ReadSection(root.Map("limits"), SettingTable.Limits, nodes).Limits;
        var settings = new FileSettings(
            path,
            new ClusterSettings { Timing = timing, Quorum = quorum, Fencing = policy, Groups = groups, Limits = limits },
            SettingLines(root));
        CheckTogether(root, errors, settings, nodes);
        ConsensusEngine engine = ConsensusSection.Read(root);

        // The file of a node that joined also lists initial members that were removed since: it does not tell the cluster's size.
        ConsensusSection.Check(engine, quorum, joined ? 1 : nodes.Count, root, quorumMap);
        LogConfiguration log = ReadLog(root.Map("log"));
        HookConfiguration? hooks = ReadHooks(root.Map("hooks"), directory);
        ArchiveConfiguration? archive = ReadArchive(root);
        KubernetesConfiguration? kubernetes = KubernetesSection.Read(root, directory, Environment.GetEnvironmentVariable);
        PoisonPillConfiguration? pills = ReadPoisonPill(root, root.Has("watchdog"));
        WatchdogConfiguration? watchdog = ReadWatchdog(root, quorum, pills is not null);
        LogLevel level = root.Word("logLevel", LogLevels) ?? LogLevel.Information;
        LogFormat format = root.Word("logFormat", LogFormats) ?? LogFormat.Text;
        TelemetryConfiguration? telemetry = root.Has("telemetry") ? ReadTelemetry(root.Map("telemetry")) : null;
        root.Close();
        errors.ThrowIfAny();
        return new DaemonConfiguration
        {
            File = path,
            BaseDirectory = directory,
            Cluster = cluster,
            Self = self!,
            Nodes = nodes,
            DataDirectory = data,
            Engine = engine,
            PeerTls = peerTls,
            AuthorityKey = authorityKey,
            IsFounder = !joined,
            PeerTlsLine = root.At("peerTls").Line,
            Api = api!,
            MemberSocket = memberSocket,
            MemberGroup = memberGroup,
            RestartGrace = restartGrace,
            Kubelet = PodEnvironment.KubeletOf(Environment.GetEnvironmentVariable(PodEnvironment.KubeletVariable)),
            Timing = timing,
            Fencing = policy,
            Quorum = quorum,
            Groups = groups,
            Limits = limits,
            Devices = devices,
            DeviceLines = deviceLines,
            PlugIns = plugIns,
            Identities = identities,
            Log = log,
            Hooks = hooks,
            Archive = archive,
            Kubernetes = kubernetes,
            Watchdog = watchdog,
            PoisonPill = pills,
            LogLevel = level,
            LogFormat = format,
            Telemetry = telemetry,
            Settings = settings,
            Warnings = errors.Warnings,
        };
    }

    private static bool HasData(YamlMap root, string directory)
    {
        try
        {
            return root.Text("dataDirectory") is { } folder && !folder.Contains('\0', StringComparison.Ordinal)
                && Runtime.DataFolders.OwnerOf(Path.GetFullPath(folder, directory)) is not null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            // The identity file is there; the start reports what is wrong with it.
            return true;
        }
    }

    private static string DataDirectory(YamlMap root, string directory)
    {
        if (root.Text("dataDirectory") is not "")
        {
            return root.FullPath("dataDirectory", directory, "name the folder for this node's log; no other node may use it") ?? "";
        }

        root.Warn("dataDirectory", $"is empty, which means {directory}; name the folder for this node's log");
        return directory;
    }

    private static string SocketPath(YamlMap map, string otherwise, string directory)
    {
        string path = map.FullPath("socket", directory) ?? otherwise;
        if (System.Text.Encoding.UTF8.GetByteCount(path) > LongestSocketPath)
        {
            map.Error("socket", $"{path} is longer than the {LongestSocketPath} bytes that a Unix socket's path may have; choose a shorter one");
        }

        return path;
    }
}
