namespace Cluster.Membership;

/// <summary>A process can be several holders of one member; each is released by itself.</summary>
/// <param name="Process">The process.</param>
/// <param name="IsGuard">It stands for what the member keeps for a successor.</param>
/// <param name="Origin">The former member by which the process knows what this one has taken over; mostly none.</param>
public readonly record struct HolderKey(ProcessKey Process, bool IsGuard = false, MemberId Origin = default);
