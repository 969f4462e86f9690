using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Compares two divisions of the directory, without trying a name on any share twice.</summary>
internal sealed class DirectoryChange(MemberId self, DirectoryShare[] before, DirectoryShare[] after)
{
    private readonly DirectoryShare[] _kept = [.. after.Intersect(before)];
    private readonly DirectoryShare[] _gone = [.. before.Except(after)];
    private readonly DirectoryShare[] _added = [.. after.Except(before)];

    // Only a new share can take a name away, unless one of this member's has gone, as when the first member with a weight joins.
    private readonly DirectoryShare[] _rivals = before.Except(after).Any(share => share.Member == self)
        ? after
        : [.. after.Except(before.Where(share => share.Member != self))];

    /// <summary>A name's directory member in each; none in an empty division.</summary>
    public (MemberId Before, MemberId After) MembersFor(ResourceName name)
    {
        (MemberId, ulong) kept = Rendezvous.Improve(name, _kept, default);
        return (Rendezvous.Improve(name, _gone, kept).Member, Rendezvous.Improve(name, _added, kept).Member);
    }

    /// <summary>Whether a name is this member's now. It must be this member's in at least one of the two.</summary>
    public bool IsOwn(ResourceName name) => Rendezvous.Improve(name, _rivals, default).Member == self;
}
