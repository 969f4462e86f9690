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

    /// <summary>At the end of a recovery, before anything is granted. Replayed claims are judged against these locks.</summary>
    public void Protect(Remastering remastering)
    {
        testimonies.CompleteGeneration();
        List<Predicate<ResourceName>> withheld = [];
        Testimony[] declarations = [.. testimonies.All.Where(each => each.IsDeclaration)];
        MemberId[] declared = Array.ConvertAll(declarations, each => each.Witness);
        List<LockRecord> postponed = [];
        DropLocksOf(declared);
        PutBack(declarations.SelectMany(each => each.Locks));

        // A member that was in no generation can hold only the locks of its predecessor, which is unfenced too.
        IEnumerable<UnfencedMember> owners =
            view.Unfenced.Where(gone => gone.LastGeneration != Generation.Zero && !declared.Contains(gone.Member.Id));
        foreach (IGrouping<Generation, UnfencedMember> together in owners.GroupBy(gone => gone.LastGeneration))
        {
            MemberId[] unfenced = [.. together.Select(gone => gone.Member.Id)];
            Testimony[] given = [.. testimonies.All.Where(each => each.Generation == together.Key)];
            WithheldTrees unknown = new(unfenced, given, view.InterimMutation);
            byte[]? summary = SummaryOf(together);
            withheld.Add(root => OwnSummary.Names(summary, root) && unknown.Contains(root));
            IEnumerable<LockRecord> listed = given.SelectMany(each => each.Locks).Where(held =>
                unfenced.Contains(held.Id.Owner) && (held.Parent != default || OwnSummary.Names(summary, held.Resource)));

            // A declaration that has since been lost may have freed a listed lock, which must not displace its later holder.
            HashSet<ResourceName> regranted = remastering.ClaimedAfter(together.Key);
            PutBack(listed.Where(held => !regranted.Contains(held.Resource)));
            postponed.AddRange(regranted.Count > 0 ? listed : []);
        }

        table.IsWithheld = withheld.Count == 0 ? null : root => withheld.Exists(withholds => withholds(root));
        _ = remastering.AdoptUnsettled().Count(); // In this step, so that no grant finds the table without a listed lock.
        PutBack(postponed);
    }

    // What any of them may hold; null if that is anything.
    private byte[]? SummaryOf(IEnumerable<UnfencedMember> members)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.IgnoreSummaries))
        {
            return null;
        }

        byte[] all = new byte[LockSummary.Bytes];
        foreach (UnfencedMember gone in members)
        {
            if (LockSummary.Decode(gone.Summary) is not { } own)
            {
                return null;
            }

            for (int at = 0; at < all.Length; at++)
            {
                all[at] |= own[at];
            }
        }

        return all;
    }

    // The table also has their waiting requests, and locks whose grant or release was under way.
    private void DropLocksOf(MemberId[] declared)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.KeepUndeclaredLocks))
        {
            return;
        }

        if (declared.Length > 0)
        {
            table.PurgeOwners(owner => declared.Contains(owner));
        }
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
