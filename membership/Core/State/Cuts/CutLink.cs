namespace Cluster.Membership;

/// <summary>Two members of a group, on different nodes, that report each other as unreachable.</summary>
/// <param name="Group">Their group.</param>
/// <param name="Loser">The one that has to give way.</param>
/// <param name="Peer">The other.</param>
internal sealed record CutLink(GroupRecord Group, GroupMember Loser, GroupMember Peer);
