using System.Net;
using Cluster.Api.Contract;
using Cluster.Api.Server.Settings;
using Cluster.Api.Server.Telemetry;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Runtime;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Configuration;

/// <summary>What the configuration file says, checked. Paths are absolute.</summary>
internal sealed record DaemonConfiguration
{
    /// <summary>The configuration file, as messages name it.</summary>
    public required string File { get; init; }

    /// <summary>What the file held when it was read. It may hold secrets, so it is not printed with the record.</summary>
    internal string Text { get; init; } = "";

    /// <summary>The folder of the configuration file: relative paths and <c>file:</c> secrets start there.</summary>
    public required string BaseDirectory { get; init; }

    /// <inheritdoc cref="PodEnvironment.PlacementIn"/>
    public string? Placement { get; init; }

    /// <summary>The IP address and port of the kubelet that runs this daemon; empty for none.</summary>
    public string Kubelet { get; init; } = "";

    public required string Cluster { get; init; }

    public required NodeEntry Self { get; init; }

    /// <summary>False for a node that joined later: the other nodes of <see cref="Nodes"/> are the founders, and this one is none.</summary>
    public required bool IsFounder { get; init; }

    /// <summary>The founders, which vote at first, and this node; ordered by number.</summary>
    public required IReadOnlyList<NodeEntry> Nodes { get; init; }

    public required string DataDirectory { get; init; }

    /// <summary>The consensus engine, the same on every node.</summary>
    public ConsensusEngine Engine { get; init; }

    /// <summary>The certificates for links to peers; null when they are plain by explicit wish.</summary>
    public required PeerTlsFiles? PeerTls { get; init; }

    /// <summary>The key of the cluster's CA, if this node is to sign the certificates of nodes that join; null otherwise.</summary>
    public required string? AuthorityKey { get; init; }

    /// <summary>At which line of the file they are configured.</summary>
    public required long PeerTlsLine { get; init; }

    public required ApiConfiguration Api { get; init; }

    public required string MemberSocket { get; init; }

    /// <summary>The id of a group that may open the member socket beside the daemon's own; null for none.</summary>
    public uint? MemberGroup { get; init; }

    /// <summary>How long the other nodes wait for this node's daemon when it restarts.</summary>
    public TimeSpan RestartGrace { get; init; } = DefaultRestartGrace;

    /// <summary>From <c>--hand-over</c>.</summary>
    public bool HandsOver { get; init; }

    /// <summary>From <c>--stop-socket</c>.</summary>
    public string? StopSocket { get; init; }

    public static TimeSpan DefaultRestartGrace => TimeSpan.FromSeconds(15);

    /// <summary>
    /// Like the policies and limits below, how the cluster begins: as soon as it has settings of its own, those count, and this is not looked at any more.
    /// </summary>
    public required MembershipTiming Timing { get; init; }

    public required QuorumPolicy Quorum { get; init; }

    public required GroupPolicy Groups { get; init; }

    public required HistoryLimits Limits { get; init; }

    /// <summary>The policy without the levels, which follow from <see cref="Devices"/>.</summary>
    public required FencePolicy Fencing { get; init; }

    public required IReadOnlyList<FenceDevice> Devices { get; init; }

    /// <summary>At which line of the file each fence device, by its name, begins.</summary>
    public required IReadOnlyDictionary<string, long> DeviceLines { get; init; }

    /// <summary>Where fencing plug-ins of others are; null for none.</summary>
    public required string? PlugIns { get; init; }

    /// <summary>What this machine says it is, instead of what its firmware says; null: as the firmware says.</summary>
    public required IReadOnlyList<string>? Identities { get; init; }

    /// <summary>How the log is kept.</summary>
    public required LogConfiguration Log { get; init; }

    /// <summary>Which executables are run for events; null for none.</summary>
    public required HookConfiguration? Hooks { get; init; }

    /// <summary>Where the history is archived; null for nowhere.</summary>
    public ArchiveConfiguration? Archive { get; init; }

    /// <summary>The Kubernetes cluster whose workers the nodes are; null for none.</summary>
    public KubernetesConfiguration? Kubernetes { get; init; }

    /// <summary>What resets this machine when the node may not live on; null for nothing.</summary>
    public WatchdogConfiguration? Watchdog { get; init; }

    /// <summary>Where other nodes leave this one a poison pill; null for nowhere.</summary>
    public PoisonPillConfiguration? PoisonPill { get; init; }

    public required LogLevel LogLevel { get; init; }

    public LogFormat LogFormat { get; init; }

    /// <summary>Where traces and logs are sent; null for nowhere.</summary>
    public TelemetryConfiguration? Telemetry { get; init; }

    /// <summary>The settings that the file names, to be compared with those in force.</summary>
    public FileSettings Settings { get; init; } = FileSettings.None;

    /// <summary>What the file has that is accepted but may not be meant, each with its line.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>Executables that are run for events.</summary>
/// <param name="Directory">Where they are.</param>
/// <param name="Timeout">How long one run may take.</param>
/// <param name="AtOnce">How many run at once.</param>
internal sealed record HookConfiguration(string Directory, TimeSpan Timeout, int AtOnce);

/// <summary>How the replicated log is kept on this node.</summary>
/// <param name="SegmentBytes">The size of its files.</param>
/// <param name="Compaction">When it is shortened.</param>
internal sealed record LogConfiguration(int SegmentBytes, CompactionPolicy Compaction);

/// <summary>One configured node.</summary>
/// <param name="Id">Its number, never 0.</param>
/// <param name="Name">Its name.</param>
/// <param name="Addresses">Where its peers reach it, the preferred address first.</param>
/// <param name="IsArbiter">Whether it is to begin as an arbiter.</param>
/// <param name="IsAbsent">Whether the cluster is to begin without it.</param>
internal sealed record NodeEntry(uint Id, string Name, IReadOnlyList<PeerAddress> Addresses, bool IsArbiter = false, bool IsAbsent = false);

/// <summary>Where the REST API listens.</summary>
/// <param name="Listen">The TCP address.</param>
/// <param name="Advertise">Where others reach it.</param>
/// <param name="Socket">The Unix socket.</param>
/// <param name="AllowPlainRemote">Whether it may listen beyond loopback without encryption.</param>
internal sealed record ApiConfiguration(IPEndPoint Listen, Uri Advertise, string Socket, bool AllowPlainRemote)
{
    /// <summary>The default of <see cref="MaxConnections"/>, and the most that it may be.</summary>
    public const int MostConnections = 20_000;

    /// <summary>The host name whose address takes the place of the wildcard in <see cref="Listen"/>; null for none.</summary>
    public string? ListenName { get; init; }

    /// <summary>How many TCP connections it has at most.</summary>
    public int MaxConnections { get; init; } = MostConnections;

    /// <summary>What callers may do by TCP who show no token; null for nothing.</summary>
    public ApiRole? Anonymous { get; init; }

    /// <summary>The certificate for TLS on the TCP address; null for plain HTTP.</summary>
    public ApiTlsFiles? Tls { get; init; }
}

/// <summary>Files in PEM.</summary>
/// <param name="Certificate">The certificate, and those between it and its CA.</param>
/// <param name="Key">Its key.</param>
/// <param name="Clients">The CAs whose users' certificates count; null when callers show none.</param>
internal sealed record ApiTlsFiles(string Certificate, string Key, string? Clients = null);
