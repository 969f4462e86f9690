using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>A tree that another member gives to this one, before the directory has confirmed it.</summary>
internal sealed class ArrivingTree
{
    /// <summary>Parents before sub-locks, each queue in order.</summary>
    public readonly List<MovedLock> Locks = [];

    /// <summary>How far the tokens of the old master have counted.</summary>
    public ulong TokenCounter;

    /// <summary>Who waits for word that the move is over.</summary>
    public IReadOnlyList<MemberId> Members = [];
}
