namespace Cluster.Locks.Contract;

/// <summary>
/// lockd did not accept the request: a limit is reached, or its daemon did not register this process as a holder. Or, with
/// either manager, the request has a range and a member of the lock space runs a release without ranges. The message
/// names the cause. The request does not exist; the session and its other locks are unaffected.
/// </summary>
public sealed class LockRefusedException(string message) : LockException(message);
