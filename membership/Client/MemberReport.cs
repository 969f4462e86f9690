using Cluster.Membership;

namespace Cluster.Client;

/// <summary>Whom a member of a group waits for. The cluster uses it to blame a stall on its cause.</summary>
/// <param name="Unreachable">Members that have acknowledged nothing on their link for 3 s.</param>
/// <param name="Awaited">Members whose part of a recovery it has waited for 2 s.</param>
public sealed record MemberReport(IReadOnlyList<MemberId> Unreachable, IReadOnlyList<MemberId> Awaited);
