using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>What a member knows of a resource that its users lock or have locked lately: who masters it.</summary>
internal sealed class Route(ResourceName name)
{
    public readonly ResourceName Name = name;

    /// <summary>None while unknown.</summary>
    public MemberId Master;

    /// <summary>
    /// The generation of the newest proof that <see cref="Master"/> has the locks held here: a grant, or an adoption.
    /// </summary>
    public Generation Since;

    /// <summary>How many local locks there are.</summary>
    public int Locks;
    public bool LookupUnderWay;

    /// <summary>
    /// The directory made this member the master for the route's first lock, and nothing else has used the route since. Most such
    /// names are never locked again, so the route ends with that lock. The table still shows who the master is. The
    /// route of a lock that was packed ends with it too.
    /// </summary>
    public bool IsFirstUse;

    /// <summary>How many of the local locks want the tree to stay with its master.</summary>
    public int Keepers;

    /// <summary>The tree moves to another master: nothing is sent about it until that is over.</summary>
    public bool IsPaused;

    /// <summary>Locks, by number, that have something to tell the master, once it is known and may be told.</summary>
    public readonly List<ulong> Waiting = [];

    /// <summary>The recovery pass for which <see cref="IsValid"/> was decided.</summary>
    public Generation CheckedIn;
    public bool IsValid;

    /// <summary>It has never named a master, so no lock is held through it.</summary>
    public bool IsNew => Since == Generation.Zero;

    /// <summary>Used by one lock, and nothing is under way.</summary>
    public bool IsAtRest => this is { Locks: 1, LookupUnderWay: false, Keepers: 0, IsPaused: false, Waiting.Count: 0 };

    public MonotonicTime IdleSince;
    public LinkedListNode<Route>? IdleNode;
}
