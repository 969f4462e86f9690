using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Keeps S3 in an interim generation. What an unfenced member holds is either listed in a testimony, and then it is in the table
/// of the tree's master, or its tree is withheld: that has a master and its holders' claims, but grants nothing. Decision 0015
/// has the argument.
/// </summary>
internal sealed class UnfencedLocks(LockSpaceView view, LockTable table, ResourceDirectory directory, Testimonies testimonies)
{
    private Func<ResourceName, bool>? _isWithheld;

    public Testimonies Testimonies => testimonies;

    /// <summary>The walk after a recovery's last barrier. Replayed claims are judged against these locks.</summary>
    public IEnumerable<int> Protect(Remastering remastering) => Stages(remastering).SelectMany(stage => stage);

    /// <summary>After <see cref="Protect"/>, in the step that begins to grant.</summary>
    public void CompleteGeneration()
    {
        testimonies.CompleteGeneration();
        table.IsWithheld = _isWithheld;
    }

    // Each stage has ended when the code after it runs.
    private IEnumerable<IEnumerable<int>> Stages(Remastering remastering)
    {
        List<Predicate<ResourceName>> withheld = [];
        Testimony[] declarations = [.. testimonies.All.Where(each => each.IsDeclaration)];
        MemberId[] declared = Array.ConvertAll(declarations, each => each.Witness);
        List<IEnumerable<int>> postponed = [];
        if (declared.Length > 0)
        {
            NameSet replaced = new();
            yield return WorkSlice.Each(declarations.SelectMany(each => each.Locks), held => replaced.Add(held.Resource));
            WithholdUntilComplete(replaced);
            yield return DropLocksOf(declared);
            yield return PutBack(declarations, static _ => true);
        }

        // A member that was in no generation can hold only the locks of its predecessor, which is unfenced too.
        IEnumerable<UnfencedMember> owners =
            view.Unfenced.Where(gone => gone.LastGeneration != Generation.Zero && !declared.Contains(gone.Member.Id));
        foreach (IGrouping<Generation, UnfencedMember> together in owners.GroupBy(gone => gone.LastGeneration))
        {
            MemberId[] unfenced = [.. together.Select(gone => gone.Member.Id)];
            Testimony[] given = [.. testimonies.All.Where(each => each.Generation == together.Key)];
            WithheldTrees unknown = new();
            yield return unknown.Learn(unfenced, given, view.InterimMutation);
            byte[]? summary = SummaryOf(together);
            withheld.Add(root => OwnSummary.Names(summary, root) && unknown.Contains(root));
            bool IsListed(LockRecord held) =>
                unfenced.Contains(held.Id.Owner) && (held.Parent != default || OwnSummary.Names(summary, held.Resource));

            // A declaration that has since been lost may have freed a listed lock, which must not displace its later holder.
            NameSet regranted = new();
            yield return remastering.FindClaimedAfter(together.Key, regranted);
            yield return PutBack(given, held => IsListed(held) && !regranted.Contains(held.Resource));
            if (regranted.Count > 0)
            {
                postponed.Add(PutBack(given, IsListed));
            }
        }

        _isWithheld = withheld.Count == 0 ? null : root => withheld.Exists(withholds => withholds(root));
        yield return remastering.AdoptUnsettled();
        yield return postponed.SelectMany(stage => stage);
    }

    // Between the purge and the return of a declared lock, its tree looks unused to EarlyService.
    private void WithholdUntilComplete(NameSet roots)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.ServeWhileReplacing))
        {
            return;
        }

        Func<ResourceName, bool>? former = table.IsWithheld;
        table.IsWithheld = root => roots.Contains(root) || (former is not null && former(root));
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
    private IEnumerable<int> DropLocksOf(MemberId[] declared)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.KeepUndeclaredLocks))
        {
            return [];
        }

        return view.Slice.Walk(() => table.RootCount, place => table.PurgeAt(place, owner => declared.Contains(owner)));
    }

    private IEnumerable<int> PutBack(Testimony[] given, Func<LockRecord, bool> counts)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.RebuildWithoutUnfenced))
        {
            return [];
        }

        return WorkSlice.Each(given.SelectMany(each => each.Locks), held =>
        {
            if (counts(held) && (held.Parent == default ? TryMaster(held.Resource) : table.TryGetLock(held.Parent, out _)))
            {
                table.Retain(held);
            }
        });
    }

    // A tree without a master goes to its directory member, as it does when a holder claims it.
    private bool TryMaster(ResourceName root) =>
        table.Contains(root) || (directory.MemberFor(root) == view.Self && directory.FindOrAdd(root, view.Self) == view.Self);
}
