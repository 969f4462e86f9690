namespace Cluster.Locks.Hosting;

/// <summary>What the next lockd must know of this one's member of a lock space, and no client can replay.</summary>
/// <param name="Space">The lock space.</param>
/// <param name="Member">The member that held the orphans.</param>
/// <param name="Guards">Those that may be registered: the member's own, and those of former members.</param>
/// <param name="Orphans">The orphans.</param>
internal sealed record MemberRecord(string Space, ulong Member, OrphanGuard[] Guards, OrphanGrant[] Orphans);
