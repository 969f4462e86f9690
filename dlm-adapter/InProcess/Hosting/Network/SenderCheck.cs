namespace Cluster.Locks.Hosting;

/// <summary>How a <see cref="ClaimedSender"/> compares with the members of the newest generation that has started here.</summary>
internal enum SenderCheck
{
    /// <summary>The connection is that member's: the message counts.</summary>
    Matches,

    /// <summary>Only a later start can confirm the member or its key. The sender may have seen that start first.</summary>
    TooEarly,

    /// <summary>No present or future peer has that number.</summary>
    Departed,

    /// <summary>The member exists, and the connection is not its own.</summary>
    Mismatch,
}
