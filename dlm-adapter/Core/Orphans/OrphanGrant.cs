namespace Cluster.Locks.Hosting;

/// <summary>What a later member needs to restore an orphan. Its copy of the value block is not kept.</summary>
/// <param name="Resource">What it is on.</param>
/// <param name="Mode">The mode held.</param>
/// <param name="Token">The token of its newest grant.</param>
/// <param name="FormerProcess">Whose lock it was.</param>
internal readonly record struct OrphanGrant(ResourceName Resource, LockMode Mode, FencingToken Token, int FormerProcess);
