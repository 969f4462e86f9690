using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Who uses the trees that this member masters. One that somebody else uses clearly more goes there: the rule of the VMS lock manager, with
/// its weights, and with a handicap for a busy node (<see cref="MemberLoads"/>).
/// </summary>
internal sealed class TreeUsage(LockSpaceView view, LockTable table, ResourceDirectory directory)
{
    // Of two members of equal weight the other one needs this much more activity than the master.
    private const double MasterBonus = 1.13;
    private const int MostWatched = 65_536;

    // Only trees that others use too.
    private readonly Dictionary<ResourceName, TreeActivity> _activity = [];
    private readonly List<TreeActivity> _watched = [];
    private MonotonicTime _weighAt = MonotonicTime.DistantPast;

    private bool MovesTrees
    {
        get
        {
            bool isSafe = view.Abilities.AllHave(Abilities.ExactRoutes);
            if (Mutants.IsOn(view.Options.MoveMutations, MoveMutations.MoveBesideReleased))
            {
                isSafe = true;
            }

            return isSafe && view.Policy == MasteringPolicy.Directory && view.Options.Moving.MostAtOnce > 0;
        }
    }

    public void Clear()
    {
        _activity.Clear();
        _watched.Clear();
    }

    // What another member asks this one as master.
    private void CountUse(MemberId user, ResourceName root)
    {
        if (!_activity.TryGetValue(root, out TreeActivity? activity))
        {
            if (_activity.Count == MostWatched)
            {
                return;
            }

            if (_activity.Count == 0)
            {
                _weighAt = view.Now + view.Options.Moving.Period;
                view.Arm(_weighAt);
            }

            activity = new TreeActivity(root);
            _activity.Add(root, activity);
            _watched.Add(activity);
        }

        activity.Count(user);
    }

    public void CountRemoteUse(MemberId user, LockId id)
    {
        if (user != view.Self && MovesTrees && table.TryGetRoot(id, out ResourceName root))
        {
            CountUse(user, root);
        }
    }

    public void CountOwnUse(ResourceName root)
    {
        if (_activity.Count > 0 && _activity.TryGetValue(root, out TreeActivity? activity))
        {
            activity.Count(view.Self);
        }
    }

    /// <summary>Once a period: offers the mover each tree that another member should master.</summary>
    public void Weigh(TreeMover mover)
    {
        if (_activity.Count == 0)
        {
            return;
        }

        if (view.Now < _weighAt)
        {
            view.Arm(_weighAt);
            return;
        }

        foreach (TreeActivity activity in _watched)
        {
            activity.EndPeriod();
            if (activity.IsUsed && table.Contains(activity.Root) && IsOthersFor(activity) is { } other)
            {
                mover.BeginMove(activity.Root, other);
            }
        }

        // With those that have moved away.
        _watched.RemoveAll(activity => (!activity.IsUsed || !table.Contains(activity.Root)) && _activity.Remove(activity.Root));
        _weighAt = view.Now + view.Options.Moving.Period;
        view.Arm(_weighAt);
    }

    // Null while it is where it should be.
    private MemberId? IsOthersFor(TreeActivity activity)
    {
        MemberId best = MemberId.None;
        (int Weight, double Use) most = default;
        double ownUse = view.Loads.Discount(view.Self, activity.Of(view.Self));
        foreach (TreeActivity.Share share in activity.Shares)
        {
            double use = view.Loads.Discount(share.Member, share.Smoothed);
            if (share.Member != view.Self
                && share.Smoothed >= view.Options.Moving.LeastRate * view.Options.Moving.Period.TotalSeconds
                && directory.WeightOf(share.Member) is { } weight
                && IsAheadOfMaster(weight, use, ownUse)
                && (weight, use).CompareTo(most) > 0)
            {
                best = share.Member;
                most = (weight, use);
            }
        }

        activity.PeriodsAhead = best == activity.Ahead ? activity.PeriodsAhead + 1 : 1;
        activity.Ahead = best;
        return best != MemberId.None && activity.PeriodsAhead >= view.Options.Moving.PeriodsAhead ? best : null;
    }

    private bool IsAheadOfMaster(int weight, double use, double ownUse) =>
        weight > 0
        && weight >= view.Options.Weight
        && (weight > view.Options.Weight || use > ownUse * MasterBonus);
}
