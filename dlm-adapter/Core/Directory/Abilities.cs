namespace Cluster.Locks.Mastering;

/// <summary>What a member can do beyond release 0.6.0. The bits are part of the protocol; unknown ones are ignored.</summary>
[Flags]
public enum Abilities : long
{
    /// <summary>A member of release 0.6.0.</summary>
    None = 0,

    /// <summary>It uses <see cref="MasteringPolicy.Directory"/> in a generation in which all members have this bit.</summary>
    MasteringByUse = 1 << 0,

    /// <summary>It reports whether its node is busy, and counts that when it moves trees.</summary>
    Load = 1 << 1,

    /// <summary>Range locks.</summary>
    Ranges = 1 << 2,

    /// <summary>Asking a holder for its value without revoking its lock.</summary>
    Glimpses = 1 << 3,

    /// <summary>Deadlines on blocking notices.</summary>
    Eviction = 1 << 4,

    /// <summary>Locks that the clients of a restarted lockd replay.</summary>
    Replay = 1 << 5,

    /// <summary>It reports whether a lock that is in the way of a try is in use.</summary>
    UseQuestions = 1 << 10,

    /// <summary>It keeps its directory and its unused trees through a recovery, and takes grants during one.</summary>
    Continuity = 1 << 11,

    /// <summary>
    /// No late message of a move misleads it about where its locks are. As master, it names the copy of a request that it
    /// refuses, and reports held locks that its table lacks. A member with this bit moves trees only while all members have it.
    /// </summary>
    ExactRoutes = 1 << 12,

    /// <summary>It answers whether it uses a name, so that new names need not wait for the end of a recovery.</summary>
    Canvass = 1 << 13,

    /// <summary>A member of this release.</summary>
    All = MasteringByUse | Load | Ranges | Glimpses | Eviction | Replay | UseQuestions | Continuity | ExactRoutes | Canvass,
}
