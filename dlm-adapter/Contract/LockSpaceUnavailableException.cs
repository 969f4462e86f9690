namespace Cluster.Locks.Contract;

/// <summary>
/// The lock space did not answer in time, as without quorum or while it waits for a fence. It does not mean that the lock has
/// another holder, so do not skip work as if another node did it. Nothing was granted; try again later.
/// </summary>
public sealed class LockSpaceUnavailableException(string message, Exception? inner = null) : TimeoutException(message, inner);
