using Cluster.Membership;

namespace Cluster.Fencing.Driver;

/// <summary>All that the replicated state says of fencing, read at one moment.</summary>
public sealed record FencingView
{
    private readonly ILookup<string, KnownDevice> _devices = null!;
    private readonly ILookup<string, KnownTarget> _targets = null!;

    /// <summary>The answering node's name.</summary>
    public required string Self { get; init; }

    /// <summary>The answering node's number.</summary>
    public required uint SelfId { get; init; }

    /// <summary>The answering node's life; 0 while it is no member.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The log index up to which this is so.</summary>
    public ulong Applied { get; init; }

    /// <summary>Whether the cluster has reached the level at which there are fence devices in its state.</summary>
    public required bool IsReplicated { get; init; }

    /// <summary>Whether the cluster has reached <c>FeatureLevels.EarnedEvidence</c>.</summary>
    public bool HasEarnedEvidence { get; init; }

    /// <summary>By name.</summary>
    public required IReadOnlyList<KnownDevice> Devices
    {
        get;
        init => (field, _devices) = (value, value.ToLookup(device => device.Config.Name));
    }

    public required KnownTopology Topology { get; init; }

    /// <summary>All nodes, by number.</summary>
    public required IReadOnlyList<KnownTarget> Targets
    {
        get;
        init => (field, _targets) = (value, value.ToLookup(target => target.Node.Name));
    }

    /// <summary>What this member probes of the cluster's devices; null where each member probes every path.</summary>
    public ProbePlan? Plan { get; init; }

    /// <summary>The same for the devices of its file.</summary>
    public ProbePlan? FilePlan { get; init; }

    /// <summary>How often each path is probed, where the device does not say.</summary>
    public required TimeSpan ProbeEvery { get; init; }

    /// <summary>How long an attempt may take where no device of its level says another time.</summary>
    public TimeSpan AttemptDeadline { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How often an action is tried within an attempt, where the device does not say.</summary>
    public required int Tries { get; init; }

    /// <summary>How many daemons are members now.</summary>
    public int Members => Targets.Count(target => target.IsUp);

    public KnownDevice? FindDevice(string name) => _devices[name].FirstOrDefault();

    public KnownTarget? FindTarget(string node) => _targets[node].FirstOrDefault();
}
