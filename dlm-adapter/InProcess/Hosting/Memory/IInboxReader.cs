using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>The member that an <see cref="Inbox"/> belongs to.</summary>
internal interface IInboxReader
{
    /// <summary>Its number. Messages for any other are dropped: they are for a former user of its address.</summary>
    MemberId Id { get; }

    /// <summary>Held while <see cref="Take"/> is called.</summary>
    Lock Gate { get; }

    /// <summary>Takes messages, those of one sender in the order in which they were posted. The span is used again.</summary>
    void Take(ReadOnlySpan<ArrivedMessage> messages);
}
