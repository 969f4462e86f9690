using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Keeps S3 in an interim generation. What an unfenced member holds is either listed in a testimony, and then it is in the table
/// of the tree's master, or its tree is withheld: that has a master and its holders' claims, but grants nothing. Decision 0015
/// has the argument.
/// </summary>
internal sealed class UnfencedLocks(LockSpaceView view, LockTable table, ResourceDirectory directory, Testimonies testimonies)
{
    public Testimonies Testimonies => testimonies;

    /// <summary>At the end of a recovery, before replayed claims are judged and before anything is granted.</summary>
    public void Protect()
    {
        testimonies.CompleteGeneration();
        List<WithheldTrees> withheld = [];

        // A member that was in no generation can hold only the locks of its predecessor, which is unfenced too.
        IEnumerable<UnfencedMember> owners = view.Unfenced.Where(gone => gone.LastGeneration != Generation.Zero);
        foreach (IGrouping<Generation, UnfencedMember> together in owners.GroupBy(gone => gone.LastGeneration))
        {
            MemberId[] unfenced = [.. together.Select(gone => gone.Member.Id)];
            Testimony[] given = [.. testimonies.All.Where(each => each.Generation == together.Key)];
            withheld.Add(new WithheldTrees(unfenced, given, view.InterimMutation));
            PutBack(given.SelectMany(each => each.Locks).Where(held => unfenced.Contains(held.Id.Owner)));
        }

        table.IsWithheld = withheld.Count == 0 ? null : root => withheld.Exists(trees => trees.Contains(root));
    }

    private void PutBack(IEnumerable<LockRecord> locks)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.RebuildWithoutUnfenced))
        {
            return;
        }

        foreach (LockRecord held in locks)
        {
            if (held.Parent == default ? TryMaster(held.Resource) : table.TryGetLock(held.Parent, out _))
            {
                table.Retain(held);
            }
        }
    }

    // A tree without a master goes to its directory member, as it does when a holder claims it.
    private bool TryMaster(ResourceName root) =>
        table.Contains(root) || (directory.MemberFor(root) == view.Self && directory.FindOrAdd(root, view.Self) == view.Self);
}
