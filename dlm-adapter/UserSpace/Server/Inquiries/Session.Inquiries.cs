namespace Cluster.Locks.UserSpace.Server;

/// <content>What <see cref="SessionInquiries"/> and <see cref="NoticeWatch"/> need of a session.</content>
internal sealed partial class Session
{
    /// <summary>Set before the session runs.</summary>
    public SessionInquiries Inquiries { get; set; } = null!;

    /// <summary>Null if the lock space sets no deadline on blocking notices.</summary>
    public NoticeWatch? Notices => space.Notices;

    /// <summary>The session was ended for missing such a deadline.</summary>
    public bool IsEvicted { get; set; }

    /// <summary>Null while it waits for its client to resume.</summary>
    public IClientLink? Connection => _link;

    public SessionLock? Find(ulong lockNumber) => _locks.GetValueOrDefault(lockNumber);
}
