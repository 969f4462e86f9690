using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>A session in the <see cref="GrantRecord"/>. A change counts from <see cref="GrantRecord.Save"/>.</summary>
internal sealed class RecordedSession(ulong id, RecordedProcess process)
{
    /// <summary>Ties its locks to it, through any number of members.</summary>
    public ulong Id => id;

    public RecordedProcess Process => process;

    /// <summary>A member for which the process is registered, and which has all the session's locks.</summary>
    public MemberId Protector { get; set; }

    /// <summary>The newest name that the client may have accepted. Only the release of this one ends the session.</summary>
    public SessionName Name { get; set; }

    /// <summary>The name in its last replay, which it goes on using if the answer was lost, and releases otherwise.</summary>
    public SessionName FormerName { get; set; }

    /// <summary>A name that the client has chosen; 0: none.</summary>
    public ulong Key { get; set; }

    public SessionTraits Traits { get; set; }

    /// <summary>0 while it is not saved.</summary>
    public int Slot { get; set; }

    /// <summary>Its locks while it is unplaced, parents first.</summary>
    public List<(int Slot, RecordedLock Lock)> Locks { get; set; } = [];
}
