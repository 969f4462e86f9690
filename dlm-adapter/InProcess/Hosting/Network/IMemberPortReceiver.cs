using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>Takes what arrives for one member.</summary>
internal interface IMemberPortReceiver
{
    /// <summary>
    /// A message arrived. Called on read loops, in order for one sender's connection; must be cheap. The memory is used again after the call. Several may
    /// be taken together: each thread tells of the last by <see cref="CaughtUp"/> before it hands another receiver anything.
    /// It counts only if <see cref="MemberPort.Check"/> confirms its sender.
    /// </summary>
    void Received(ClaimedSender from, ReadOnlyMemory<byte> message);

    /// <summary>Nothing more has arrived for now: the answers to what came are to be sent. On the same thread.</summary>
    void CaughtUp();

    /// <summary>
    /// The link to a member was made anew: what was on its way to it may be lost. Called on a thread of the pool, or by
    /// <see cref="MemberPort.SetMembers"/> when the link switches to TLS.
    /// </summary>
    void Reconnected(MemberId member);

    /// <summary>Called by <see cref="MemberPort.SetMembers"/> at its end: early senders can be checked again.</summary>
    void MembersChanged();
}
