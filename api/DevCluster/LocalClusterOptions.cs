namespace Cluster.Tests.DevCluster;

/// <summary>What a development cluster is made of.</summary>
public sealed record LocalClusterOptions
{
    /// <summary>How many nodes.</summary>
    public int NodeCount { get; init; } = 3;

    /// <summary>
    /// How many of them begin the cluster; null for all. The others are configured as joined, and off until the caller has had them admitted and switches them on.
    /// </summary>
    public int? FounderCount { get; init; }

    /// <summary>The number of the node that only votes; null for none.</summary>
    public int? Arbiter { get; init; }

    /// <summary>Each node's file has a fence device for every node.</summary>
    public bool WithFenceDevices { get; init; } = true;

    /// <summary>The folder that holds everything; made when missing.</summary>
    public required string Folder { get; init; }

    /// <summary>A lock server on each node.</summary>
    public bool WithLockd { get; init; } = true;

    /// <summary>A supervisor of services on each node, restarted unless the file <c>run/supervisor-held</c> exists.</summary>
    public bool WithSupervisor { get; init; }

    /// <summary>A workload on each node that takes locks and increments shared counters.</summary>
    public bool WithWorkload { get; init; }

    /// <summary>How long each loop of that workload rests after an increment.</summary>
    public int WorkloadPauseMs { get; init; } = 10;

    /// <summary>Links between the daemons without TLS.</summary>
    public bool PlainLinks { get; init; }

    /// <summary>What BMCs speak; null for IPMI.</summary>
    public BmcModel? BmcProtocol { get; init; }

    /// <summary>The role of a caller without a token on a node's loopback port.</summary>
    public string AnonymousRole { get; init; } = "admin";

    /// <summary>How BMCs misbehave.</summary>
    public BmcTrouble BmcTrouble { get; init; }

    /// <summary>Each node is configured with the GUID that its IPMI BMC reports.</summary>
    public bool WithIdentities { get; init; }

    /// <summary>A second fence device for each node, at level 2: it works whatever the trouble is.</summary>
    public bool WithSecondLevel { get; init; }

    /// <summary>How long one fence attempt may take, as the configuration writes it.</summary>
    public string AttemptDeadline { get; init; } = "20s";

    /// <summary>False lifts the limits on fences and reboots, for runs in which nodes fail again and again.</summary>
    public bool WithFenceLimits { get; init; } = true;

    /// <summary>What is done to a node that was declared down: reboot or off.</summary>
    public string OnDown { get; init; } = "reboot";

    /// <summary>
    /// Puts each node into a network namespace of its own, and the BMCs into theirs; null for loopback. It belongs to the caller, who disposes it after the
    /// cluster, and must have as many nodes.
    /// </summary>
    public INodeNetwork? Network { get; init; }

    /// <summary>What the configuration has for the IP address of a node or BMC, such as a host name.</summary>
    public Func<string, string> HostOf { get; init; } = address => address;

    /// <summary>The shell command that starts a node's daemon, without its options.</summary>
    public Func<NodeDefinition, string> DaemonCommand { get; init; } = _ => $"'{ProgramPaths.Clusterd}'";

    /// <summary>The same for its lock server.</summary>
    public Func<NodeDefinition, string> LockdCommand { get; init; } = _ => $"'{ProgramPaths.Lockd}'";

    /// <summary>Prepares a node's folder, and returns a script to boot in place of the usual one.</summary>
    public Func<NodeDefinition, string>? Boot { get; init; }

    /// <summary>Further lines for the usual boot script, which start something in the background.</summary>
    public Func<NodeDefinition, string>? MoreBoot { get; init; }

    /// <summary>Further lines for every node's configuration file.</summary>
    public string MoreConfiguration { get; init; } = "";

    /// <summary>The consensus engine: built-in or dotnext.</summary>
    public string Engine { get; init; } = Engines.BuiltIn;

    /// <summary>The timing profile: lan or fast.</summary>
    public string Timing { get; init; } = "lan";

    /// <summary>The value of <c>timing.tolerance</c>; null for the profile's default.</summary>
    public TimeSpan? Tolerance { get; init; }

    /// <summary>The machines on which the nodes run; null for process groups on this one.</summary>
    internal INodeMachines? Machines { get; init; }
}

/// <summary>How BMCs misbehave.</summary>
public enum BmcTrouble
{
    /// <summary>They do not.</summary>
    None,

    /// <summary>They refuse the password that the daemons have.</summary>
    WrongPassword,

    /// <summary>Nobody answers at their address.</summary>
    Unreachable,

    /// <summary>They accept the order to switch off, and stay on.</summary>
    StaysOn,

    /// <summary>They hold each answer back, so that an attempt takes a second or more.</summary>
    Slow,

    /// <summary>The addresses of the last two nodes' BMCs are exchanged in every configuration.</summary>
    Swapped,

    /// <summary>They need 12 s to switch off and are then silent, and refuse an order soon after the opposite one.</summary>
    Sluggish,
}
