namespace Cluster.Locks.Contract;

/// <summary>
/// One lock space as its users see it; both managers offer it. What it promises: no two live, unfenced holders hold incompatible
/// modes on one resource (S8), what a failed holder held is given to nobody before the cluster has proven it stopped (S3), and on
/// one resource a later exclusive grant has a greater <see cref="HeldLock.Token"/> (S6). All members are safe for use by many
/// threads.
/// </summary>
/// <remarks>
/// Through lockd the holder is the client process: when that server ends, others get the locks only after the client has disposed
/// them, its process has ended, or its node is fenced.
/// </remarks>
public interface ILockSpace : IAsyncDisposable
{
    /// <summary>The space's name.</summary>
    string Name { get; }

    /// <summary>How many bytes a value block has in this space: see <see cref="HeldLock.ValueBlock"/>.</summary>
    int ValueBlockSize { get; }

    /// <summary>
    /// Signalled once, when everything held through this object is lost: the node's incarnation ended or the connection to the
    /// lock server broke. The holder must stop to act on its locks and dispose them: others get them then, if the node is not fenced before. lockd's
    /// option --late-holder may limit the time for that. To go on, dispose this object too, and join again. <see cref="LostReason"/>
    /// says why it is over.
    /// </summary>
    CancellationToken Lost { get; }

    /// <summary>Why <see cref="Lost"/> was signalled; null before.</summary>
    string? LostReason { get; }

    /// <summary>
    /// Signalled when an operator drains this node: it is to leave the cluster, and can't before this object's user has gone. Finish what is under way, release the locks, then dispose
    /// this object. Nobody takes them away meanwhile. When the draining is ended, this property has a new token, which is not signalled.
    /// </summary>
    CancellationToken LeaveRequested { get; }

    /// <summary>
    /// Takes a lock on <paramref name="resource"/>; ends when it is granted. Without the node's lease nothing is granted and the request waits. While a
    /// departed member is not proven stopped, so do requests for what it held or mastered.
    /// </summary>
    /// <param name="resource">1 to 64 bytes of UTF-8, compared byte by byte.</param>
    /// <param name="mode">The mode asked for.</param>
    /// <param name="options">Null: wait in the queue without end.</param>
    /// <param name="cancellation">
    /// Gives the request up, at once. A grant that crosses with it is released again: no lock leaks.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The resource's name is empty or too long, or the flags do not fit the request.
    /// </exception>
    /// <exception cref="LockNotAvailableException">
    /// Asked with <see cref="LockFlags.NoQueue"/>, and it cannot be granted now.
    /// </exception>
    /// <exception cref="LockTimeoutException">Not granted within <see cref="LockRequestOptions.Timeout"/>.</exception>
    /// <exception cref="LockDeadlockException">
    /// It waited for somebody who waits for a lock with the same <see cref="LockRequestOptions.Owner"/>.
    /// </exception>
    /// <exception cref="OrphanNotFoundException">Asked with <see cref="LockFlags.Orphan"/>, and there is none.</exception>
    /// <exception cref="LockRefusedException">lockd has reached a limit, or could not register this process.</exception>
    /// <exception cref="LockLostException">The space is over.</exception>
    /// <exception cref="OperationCanceledException">Given up.</exception>
    ValueTask<HeldLock> LockAsync(
        string resource, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default);

    /// <summary>
    /// Reads a resource's present value without waiting for a lock or revoking one: the holders in PW or EX are asked for theirs. A
    /// writer that does not answer is named in the result, which is then not <see cref="LockGlimpse.IsCurrent"/>.
    /// </summary>
    /// <param name="resource">As for <see cref="LockAsync"/>.</param>
    /// <param name="timeout">How long to wait for the master and the writers: at most a minute. Null: 1 s.</param>
    /// <param name="cancellation">Gives it up.</param>
    /// <exception cref="ArgumentException">The name or the timeout is out of its bounds.</exception>
    /// <exception cref="LockTimeoutException">The resource's master did not answer.</exception>
    /// <exception cref="NotSupportedException">The master, or this node's lockd, is of release 0.6.0.</exception>
    /// <exception cref="LockRefusedException">The session with lockd has too many glimpses open.</exception>
    /// <exception cref="LockLostException">The space is over.</exception>
    ValueTask<LockGlimpse> GlimpseAsync(string resource, TimeSpan? timeout = null, CancellationToken cancellation = default) =>
        throw new NotSupportedException($"cannot glimpse '{resource}': {GetType().Name} does not implement glimpses");

    /// <summary>Where the space stands and what it waits for.</summary>
    /// <exception cref="LockLostException">The lock server cannot be asked any more.</exception>
    ValueTask<LockSpaceStatus> GetStatusAsync(CancellationToken cancellation = default);
}
