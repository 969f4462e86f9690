using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>What was known of a node just before a device was asked for its power state.</summary>
/// <param name="Device">The device.</param>
/// <param name="Target">The node.</param>
/// <param name="Incarnation">Its newest incarnation.</param>
/// <param name="AsOf">The log index that was applied.</param>
/// <param name="MustBeOn">Whether the node was a member, and unfenced by this device if it needs that.</param>
public sealed record ReadingStart(DeviceKey Device, NodeId Target, Incarnation Incarnation, LogIndex AsOf, bool MustBeOn)
{
    /// <summary>
    /// Whether the device cuts a fabric. Unless the cluster unfences through it, each incarnation must be seen on.
    /// </summary>
    public bool IsFabric { get; init; }

    /// <summary>
    /// Whether a first "on" may wait for this member's next path report, to share its log entry. It goes at once when the node
    /// becomes suspect or is to be fenced.
    /// </summary>
    public bool IsBatched { get; init; }

    /// <summary>Whether the node was suspect, and so not known to run.</summary>
    public bool WasSuspect { get; internal init; }

    /// <summary>Whether the node was a member that had yet to be unfenced.</summary>
    public bool AwaitsUnfencing { get; internal init; }

    /// <summary>How many doubts this process had noted. The log index can't order readings while nothing is committed.</summary>
    internal ulong Doubts { get; init; }
}
