using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// The trees in which the unfenced members of one generation may hold locks that no testimony lists. A tree is known, and so not
/// among them, if a witness masters it, or if its directory member is a witness and every referral for it leads to a witness.
/// Without testimonies every tree is withheld.
/// </summary>
internal sealed class WithheldTrees
{
    private readonly NameSet _mastered = new();
    private readonly NameSet _untraced = new();
    private DirectoryShare[] _shares = [];
    private HashSet<MemberId> _witnesses = [];

    /// <summary>A walk that must end before <see cref="Contains"/> is asked.</summary>
    public IEnumerable<int> Learn(MemberId[] unfenced, Testimony[] all, InterimMutation mutation)
    {
        List<Testimony> valid = [.. all.Where(given => unfenced.All(given.Covers))];
        if (Mutants.IsOn(mutation, InterimMutation.CountEarlierTestimony))
        {
            valid = [.. all];
        }

        _shares = all.Length == 0 ? [] : DirectoryShare.Of(all[0].Members.Select(each => (each.Id, each.Weight)));
        _witnesses = FindWitnesses(valid, mutation);
        foreach (ResourceName root in valid.SelectMany(given => given.Mastered))
        {
            _mastered.Add(root);
            yield return 0;
        }

        foreach ((ResourceName root, MemberId member) in valid.SelectMany(given => given.Referrals))
        {
            if (!_witnesses.Contains(member))
            {
                _untraced.Add(root);
            }

            yield return 0;
        }

        if (Mutants.IsOn(mutation, InterimMutation.GrantUnknownShares))
        {
            _witnesses.UnionWith(unfenced);
        }

        if (Mutants.IsOn(mutation, InterimMutation.GrantUnknownMasters))
        {
            _untraced.Clear();
        }

        if (Mutants.IsOn(mutation, InterimMutation.WithholdSurvivorsTrees))
        {
            _mastered.Clear();
        }
    }

    public bool Contains(ResourceName root)
    {
        bool isShareKnown = _shares.Length > 0 && _witnesses.Contains(Rendezvous.Choose(root, _shares));
        return (!isShareKnown || _untraced.Contains(root)) && !_mastered.Contains(root);
    }

    // The greatest set of members that have testified, and have since served only each other.
    private static HashSet<MemberId> FindWitnesses(List<Testimony> valid, InterimMutation mutation)
    {
        HashSet<MemberId> witnesses = [.. valid.Select(given => given.Witness)];
        if (Mutants.IsOn(mutation, InterimMutation.CountTestimonyAlone))
        {
            return witnesses;
        }

        while (valid.Find(given => witnesses.Contains(given.Witness) && !witnesses.IsSupersetOf(given.Served)) is { } open)
        {
            witnesses.Remove(open.Witness);
        }

        return witnesses;
    }
}
