using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>Takes what arrives for one member.</summary>
internal interface IMemberPortReceiver
{
    /// <summary>
    /// A message arrived. Called on read loops, in order for one sender's connection; must be cheap. The memory is used again after the call. Several may
    /// be taken together: each thread tells of the last by <see cref="CaughtUp"/> before it hands another receiver anything.
    /// </summary>
    void Received(MemberId from, ReadOnlyMemory<byte> message);

    /// <summary>Nothing more has arrived for now: the answers to what came are to be sent. On the same thread.</summary>
    void CaughtUp();

    /// <summary>
    /// The link to a member was made anew: what was on its way to it may be lost. Called on a thread of the pool.
    /// </summary>
    void Reconnected(MemberId member);
}
