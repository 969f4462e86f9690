using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A level that would succeed.</summary>
/// <param name="Level">Its number.</param>
/// <param name="Devices">Its devices.</param>
/// <param name="Executor">The member that would use them; null if an election decides that.</param>
/// <param name="Means">What they do.</param>
/// <param name="After">About how long after the failure it gives its evidence, if a device that answers acts at once.</param>
public sealed record ExpectedFence(int Level, IReadOnlyList<string> Devices, string? Executor, FenceMeans Means, TimeSpan After)
{
    /// <summary>What it proves.</summary>
    public Evidence Evidence => FailoverRules.EvidenceOf(Means);
}
