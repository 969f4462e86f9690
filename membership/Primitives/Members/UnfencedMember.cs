namespace Cluster.Membership;

/// <summary>A departed member whose node is down and not proven stopped. Nothing that it may hold is given away (S3).</summary>
/// <param name="Member">The member.</param>
/// <param name="LastGeneration">The last generation that started with the member; zero if none did.</param>
public sealed record UnfencedMember(GroupMember Member, Generation LastGeneration)
{
    /// <summary>What it may hold at most, as the text of a <see cref="LockSummary"/>.</summary>
    public string Summary { get; init; } = "";
}
