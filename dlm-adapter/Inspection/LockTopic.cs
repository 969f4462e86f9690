namespace Cluster.Locks.Inspection;

/// <summary>What can be asked of a member of a lock space.</summary>
public enum LockTopic
{
    /// <summary>How the member stands: answered by a <see cref="LockMemberReport"/>.</summary>
    Member,

    /// <summary>The resources that it masters, or on which it keeps orphans: answered by a <see cref="ResourcePage"/>.</summary>
    Resources,

    /// <summary>An order: give up the orphans that it keeps. Answered by a <see cref="PurgeReport"/>.</summary>
    PurgeOrphans,

    /// <summary>How many orphans such an order would give up. Answered by a <see cref="PurgeReport"/>.</summary>
    CountOrphans,

    /// <summary>The processes behind some of its own locks. Answered by a <see cref="LockProcessReport"/>.</summary>
    Processes,

    /// <summary>An order: end sessions of a client process. Answered by an <see cref="EndedSessionsReport"/>.</summary>
    EndSessions,

    /// <summary>Which sessions such an order would end. Answered by an <see cref="EndedSessionsReport"/>.</summary>
    CountSessions,
}
