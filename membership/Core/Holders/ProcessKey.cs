namespace Cluster.Membership;

/// <summary>A process of this boot.</summary>
/// <param name="Id">Its number in the daemon's namespace.</param>
/// <param name="StartTicks">Its start time, which tells it from every other process that has had this number.</param>
public readonly record struct ProcessKey(int Id, ulong StartTicks);
