using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What becomes of group members that do not acknowledge; for groups that name nothing of their own.</summary>
public sealed record GroupPolicy
{
    /// <summary>The <see cref="KillAfter"/> that a new cluster stores.</summary>
    public static readonly TimeSpan InitialKillAfter = TimeSpan.FromSeconds(15);

    /// <summary>How long a member may take to acknowledge a generation, by the leader's clock.</summary>
    public TimeSpan AckDeadline { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>What becomes of a member that takes longer.</summary>
    public LateMember LateMember { get; init; } = LateMember.Expel;

    /// <summary>How long a user's process may hang as a member, or keep its node from stopping; zero: for ever (L8).</summary>
    public TimeSpan KillAfter { get; init; }
}
