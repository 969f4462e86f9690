namespace Cluster.Locks;

/// <summary>A resource as its master sees it, for people to look at.</summary>
/// <param name="Path">Its name, after those of all resources above it, from the root on.</param>
/// <param name="ValueIsValid">Whether its value block may be relied on; null when none was written.</param>
/// <param name="Locks">Those granted, those converting, those waiting, each in the order of its queue.</param>
/// <param name="More">How many more locks there are.</param>
public sealed record ResourceView(IReadOnlyList<ResourceName> Path, bool? ValueIsValid, IReadOnlyList<LockRecord> Locks, int More);
