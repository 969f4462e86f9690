namespace Cluster.Locks.Contract;

/// <summary>A lock space that goes on after a loss, of which only <see cref="HeldLock.Lost"/> tells.</summary>
internal interface IOutlivesSessions : ILockSpace;
