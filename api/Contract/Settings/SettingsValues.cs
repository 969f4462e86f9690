using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>
/// The cluster-wide settings. In a change, an omitted value stays as it is; among the explicitly set values, it has the
/// profile's or the release's default. Durations are in milliseconds.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record SettingsValues
{
    /// <summary>Lease, detector and elections.</summary>
    public TimingValues? Timing { get; init; }

    /// <summary>Who votes, and what is done when votes are missing.</summary>
    public QuorumValues? Quorum { get; init; }

    /// <summary>How fence operations are run.</summary>
    public FencingValues? Fencing { get; init; }

    /// <summary>What happens to group members that do not acknowledge.</summary>
    public GroupValues? Groups { get; init; }

    /// <summary>How much history each node keeps.</summary>
    public LimitValues? Limits { get; init; }
}

/// <summary>Lease, detector and elections.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record TimingValues
{
    /// <summary><c>lan</c>, <c>fast</c>, <c>wan</c> or <c>vm</c>: supplies the values that are not set here.</summary>
    public string? Profile { get; init; }

    /// <summary>The interval between heartbeats, lease requests and probes.</summary>
    public uint? HeartbeatIntervalMs { get; init; }

    /// <summary>The shortest silence of the leader before an election.</summary>
    public uint? ElectionTimeoutMinMs { get; init; }

    /// <summary>The longest silence of the leader before an election.</summary>
    public uint? ElectionTimeoutMaxMs { get; init; }

    /// <summary>How long a granted lease lasts.</summary>
    public uint? LeaseMs { get; init; }

    /// <summary>The greatest ratio between the rates of two clocks, 1.003 to 2.</summary>
    public double? ClockRateBound { get; init; }

    /// <summary>A daemon that stalls for longer than this discards what it knew about the other nodes.</summary>
    public uint? StallThresholdMs { get; init; }

    /// <summary>After a start: how long nodes that have not been seen yet are not presumed dead.</summary>
    public uint? StartupGraceMs { get; init; }

    /// <summary>
    /// How long a running node may be silent without being declared down. With 0, only its lease is waited for;
    /// a cluster that was created before 0.8.0 has 0 until it is set.
    /// </summary>
    public uint? ToleranceMs { get; init; }
}

/// <summary>Who votes, and what is done when votes are missing.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record QuorumValues
{
    /// <summary>The maximum number of nodes that become voters automatically, preferably odd; further nodes are learners.</summary>
    public uint? VotersWanted { get; init; }

    /// <summary>A starting cluster waits until all nodes have been seen, or an operator ends the wait. Always on in two-node mode.</summary>
    public bool? WaitForAll { get; init; }

    /// <summary>What happens to nodes that have not been seen since the cluster started: <c>fence-unseen</c> or <c>ask-operator</c>.</summary>
    public string? StartupFencing { get; init; }

    /// <summary>A fenced voter that stays down for longer than the window loses its vote.</summary>
    public bool? LastManStanding { get; init; }

    /// <summary>How long a fenced voter must stay down before it loses its vote.</summary>
    public uint? LastManStandingWindowMs { get; init; }

    /// <summary>With two voters, the one that has proven its peer off continues alone.</summary>
    public bool? TwoNode { get; init; }

    /// <summary>The minimum length of a turn in which one of two nodes may fence the other.</summary>
    public uint? TwoNodeDelayMs { get; init; }

    /// <summary>The node label that holds a numeric priority: in a fence race the higher one goes first.</summary>
    public string? TwoNodePriority { get; init; }

    /// <summary>The favoured node's name, for equal priorities; empty: the node with more services, or else the lower id.</summary>
    public string? TwoNodeFavoured { get; init; }

    /// <summary>What lock managers do without quorum: <c>freeze</c> or <c>stop</c>.</summary>
    public string? NoQuorum { get; init; }

    /// <summary>With <c>stop</c>: how long without quorum until they release everything; at least the tolerance.</summary>
    public uint? NoQuorumStopAfterMs { get; init; }
}

/// <summary>How fence operations are run.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FencingValues
{
    /// <summary>What is done to a node that was declared down: <c>reboot</c> or <c>off</c>.</summary>
    public string? OnDown { get; init; }

    /// <summary>How long one attempt may take.</summary>
    public uint? AttemptDeadlineMs { get; init; }

    /// <summary>The pause after the first failed attempt; it doubles.</summary>
    public uint? RetryMinMs { get; init; }

    /// <summary>The maximum pause between attempts.</summary>
    public uint? RetryMaxMs { get; init; }

    /// <summary>The number of failed attempts after which an operation waits for an operator; absent: no limit.</summary>
    public uint? AttemptsMax { get; init; }

    /// <summary>The period within which at most <c>windowMax</c> automatic fence operations start to act.</summary>
    public uint? WindowMs { get; init; }

    /// <summary>How many automatic fence operations may start within the window; the next one waits for it to pass, or for an operator. Unless it is set, it grows to two fifths of the nodes.</summary>
    public uint? WindowMax { get; init; }

    /// <summary>How many times in a row the cluster reboots one node; after its next failure, the node is left off.</summary>
    public uint? RebootsMax { get; init; }

    /// <summary>How long a node must stay a member until its earlier reboots no longer count.</summary>
    public uint? StableAfterMs { get; init; }

    /// <summary>Removing a node revokes its certificates, from feature level 13. A new cluster starts with true.</summary>
    public bool? RevokeRemoved { get; init; }

    /// <summary>Number of tries for an action within one attempt, unless the device sets it.</summary>
    public uint? Tries { get; init; }

    /// <summary>The interval at which a prober checks each fence path to a node, unless the device sets it.</summary>
    public uint? ProbeEveryMs { get; init; }
}

/// <summary>What happens to group members that do not acknowledge; the defaults for groups that do not set their own.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record GroupValues
{
    /// <summary>How long a member may take to acknowledge a generation, unless its group sets that.</summary>
    public uint? AckDeadlineMs { get; init; }

    /// <summary>What happens to a member that takes longer: <c>expel</c> or <c>fence</c>, unless its group sets that.</summary>
    public string? LateMember { get; init; }

    /// <summary>
    /// How long a program may hang as a lock manager, or keep its node from stopping, before its daemon ends it. With 0 the
    /// daemon waits. A new cluster starts with 15 s.
    /// </summary>
    public uint? KillAfterMs { get; init; }
}

/// <summary>How much history each node keeps.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record LimitValues
{
    /// <summary>How many events; fewer if they average over 256 bytes and exceed 16 MB.</summary>
    public uint? EventsRetained { get; init; }

    /// <summary>How many fence operations.</summary>
    public uint? OperationsRetained { get; init; }
}
