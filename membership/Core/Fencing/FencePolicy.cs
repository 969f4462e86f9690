using System.Collections.ObjectModel;
using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// How the leader drives fence operations. All but the levels is the same on all nodes and replicated (<see cref="ClusterSettings.Fencing"/>); the
/// levels follow from each daemon's devices.
/// </summary>
public sealed record FencePolicy
{
    /// <summary>What is done to a node that was declared down.</summary>
    public FenceKind OnDown { get; init; } = FenceKind.Reboot;

    /// <summary>The numbers of configured fencing levels of each node; a node without levels waits for a human.</summary>
    public IReadOnlyDictionary<NodeId, IReadOnlyList<int>> Levels { get; init; } = ReadOnlyDictionary<NodeId, IReadOnlyList<int>>.Empty;

    /// <summary>How long one attempt may take.</summary>
    public TimeSpan AttemptDeadline { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The pause after the first failed attempt; it doubles up to <see cref="RetryMax"/>.</summary>
    public TimeSpan RetryMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The greatest pause between attempts.</summary>
    public TimeSpan RetryMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// After how many failed attempts an operation waits for an operator; 0: never. That is the default: a switch that is back after an hour is to end the wait of the
    /// lock spaces by itself, and the growing pauses keep a hopeless operation cheap until then.
    /// </summary>
    public int AttemptsMax { get; init; }

    /// <summary>The window of the governor.</summary>
    public TimeSpan Window { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How many operations that the cluster opened by itself begin to act within <see cref="Window"/>; the next one waits for the window to pass, or for an operator. By
    /// default enough for every ordinary failure of a small cluster, and an end to storms.
    /// </summary>
    /// <remarks>A value that is set is a fixed limit. The default grows with the cluster: see <see cref="LimitFor"/>.</remarks>
    public int WindowMax { get => GivenWindowMax ?? 10; init => GivenWindowMax = value; }

    internal int? GivenWindowMax { get; private init; }

    /// <summary>
    /// The limit for so many nodes. Two fifths cover one of three racks, also a larger one, and a runaway stops before it has
    /// reached half of the machines.
    /// </summary>
    internal int LimitFor(int nodes) => GivenWindowMax ?? Math.Max(WindowMax, 2 * nodes / 5);

    /// <summary>How many times in a row the cluster reboots one node. After its next failure the node is left off.</summary>
    public int RebootsMax { get; init; } = 3;

    /// <summary>How long an incarnation must last until the reboots before it no longer count.</summary>
    public TimeSpan StableAfter { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>Removing a node revokes its certificates. A new cluster stores true.</summary>
    public bool RevokeRemoved { get; init; }

    /// <summary>How often an action is tried within one attempt, where the device does not say.</summary>
    public int Tries { get; init; } = 1;

    /// <summary>How often each member probes each path, where the device does not say.</summary>
    public TimeSpan ProbeEvery { get; init; } = TimeSpan.FromMinutes(1);
}
