namespace Cluster.Api.Contract;

/// <summary>Members of a group.</summary>
/// <param name="Generation">The generation that the list belongs to. Pages of different generations can't be combined.</param>
/// <param name="Members">By slot.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record GroupMemberList(ulong Generation, IReadOnlyList<GroupMemberDocument> Members, string? Next);
