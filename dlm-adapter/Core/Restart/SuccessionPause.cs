namespace Cluster.Locks.Hosting;

/// <summary>Why a <see cref="Succession"/> waits. The shell chooses how long, since no safety rule depends on that.</summary>
internal enum SuccessionPause
{
    /// <summary>Before it repeats failed releases and joins, and looks again at the node and at former holders.</summary>
    Poll,

    /// <summary>For further changes of the orphans, because their record is written as a whole.</summary>
    Gather,

    /// <summary>After a guard could not be recorded or registered.</summary>
    Retry,

    /// <summary>For the clients of a former member, which may replay their locks for so long.</summary>
    ReplayWindow,
}
