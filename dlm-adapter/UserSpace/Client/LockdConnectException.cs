namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// lockd cannot be reached, or refused the client. The message says what was asked, what is wrong and what to do.
/// </summary>
public sealed class LockdConnectException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>
    /// True if lockd is not running, silent, shutting down or still joining the lock space, so that connecting again may succeed.
    /// False for every refusal by a lockd of release 0.7.0 or earlier.
    /// </summary>
    public bool MayRetry { get; internal init; }
}
