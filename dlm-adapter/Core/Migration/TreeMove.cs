using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>A tree that this member gives away.</summary>
/// <param name="to">Who gets it.</param>
/// <param name="giveUpAt">When it stays after all, unless it has been sent.</param>
internal sealed class TreeMove(MemberId to, MonotonicTime giveUpAt)
{
    public readonly MemberId To = to;
    public readonly MonotonicTime GiveUpAt = giveUpAt;

    /// <summary>Who has locks in it, and the new master: those who are told to pause, and when it is over.</summary>
    public readonly SortedSet<MemberId> Members = [];

    /// <summary>Tells what they answer now from what they answered before.</summary>
    public ulong Number;

    /// <summary>Those that have not answered.</summary>
    public readonly HashSet<MemberId> Unheard = [];

    /// <summary>All have paused; now they are asked whether they have heard everything.</summary>
    public bool IsQuiet;

    /// <summary>The other one has it, or will have it soon; here it is gone.</summary>
    public bool IsSent;
}
