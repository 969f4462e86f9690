namespace Cluster.Locks.Mastering;

/// <summary>What every member tells every other when a generation starts, in this order.</summary>
public enum RecoveryPhase : byte
{
    /// <summary>No recovery is going on.</summary>
    None = 0,

    /// <summary>Who it is; only to members that have not heard it yet.</summary>
    Introduction = 1,

    /// <summary>Who masters what, to the directory.</summary>
    Directory = 2,

    /// <summary>Who holds what, to the new masters of resources whose master is gone.</summary>
    Locks = 3,
}
