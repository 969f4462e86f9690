namespace Cluster.Membership;

/// <summary>A departed member whose node is down and not proven stopped. Nothing that it may hold is given away (S3).</summary>
/// <param name="Member">The member.</param>
/// <param name="LastGeneration">The group's generation when the member departed. It took part in no later one.</param>
public sealed record UnfencedMember(GroupMember Member, Generation LastGeneration);
