namespace Cluster.Locks.Hosting;

/// <summary>An orphan at one moment.</summary>
/// <param name="Resource">What is locked.</param>
/// <param name="Mode">The mode held.</param>
/// <param name="FormerProcess">The process whose lock it was.</param>
internal readonly record struct OrphanView(ResourceName Resource, LockMode Mode, int FormerProcess);
