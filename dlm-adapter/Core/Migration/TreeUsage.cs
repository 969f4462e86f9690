using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>
/// Who uses the trees that this member masters. One that somebody else uses clearly more goes there: the rule of the VMS lock manager, with
/// its weights.
/// </content>
public sealed partial class LockSpaceCore
{
    // Of two members of equal weight the other one needs this much more activity than the master.
    private const double MasterBonus = 1.13;
    private const int MostWatched = 65_536;

    // Only trees that others use too.
    private readonly Dictionary<ResourceName, TreeActivity> _activity = [];
    private readonly List<TreeActivity> _watched = [];
    private MonotonicTime _weighAt = MonotonicTime.DistantPast;

    private bool MovesTrees => _options is { Policy: MasteringPolicy.Directory, Moving.MostAtOnce: > 0 };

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
                _weighAt = _now + _options.Moving.Period;
                Arm(_weighAt);
            }

            activity = new TreeActivity(root);
            _activity.Add(root, activity);
            _watched.Add(activity);
        }

        activity.Count(user);
    }

    private void CountRemoteUse(MemberId user, LockId id)
    {
        if (user != Self && MovesTrees && _table.TryGetRoot(id, out ResourceName root))
        {
            CountUse(user, root);
        }
    }

    private void CountOwnUse(ResourceName root)
    {
        if (_activity.Count > 0 && _activity.TryGetValue(root, out TreeActivity? activity))
        {
            activity.Count(Self);
        }
    }

    private void WeighActivity()
    {
        if (_activity.Count == 0)
        {
            return;
        }

        if (_now < _weighAt)
        {
            Arm(_weighAt);
            return;
        }

        foreach (TreeActivity activity in _watched)
        {
            activity.EndPeriod();
            if (activity.IsUsed && _table.Contains(activity.Root) && IsOthersFor(activity) is { } other)
            {
                BeginMove(activity.Root, other);
            }
        }

        // With those that have moved away.
        _watched.RemoveAll(activity => (!activity.IsUsed || !_table.Contains(activity.Root)) && _activity.Remove(activity.Root));
        _weighAt = _now + _options.Moving.Period;
        Arm(_weighAt);
    }

    // Null while it is where it should be.
    private MemberId? IsOthersFor(TreeActivity activity)
    {
        MemberId best = MemberId.None;
        (int Weight, double Use) most = default;
        foreach (TreeActivity.Share share in activity.Shares)
        {
            if (share.Member != Self
                && _links.TryGetValue(share.Member, out PeerLink? link)
                && IsAheadOfMaster(link.Weight, share.Smoothed, activity.Of(Self))
                && (link.Weight, share.Smoothed).CompareTo(most) > 0)
            {
                best = share.Member;
                most = (link.Weight, share.Smoothed);
            }
        }

        activity.PeriodsAhead = best == activity.Ahead ? activity.PeriodsAhead + 1 : 1;
        activity.Ahead = best;
        return best != MemberId.None && activity.PeriodsAhead >= _options.Moving.PeriodsAhead ? best : null;
    }

    private bool IsAheadOfMaster(int weight, double use, double ownUse) =>
        weight > 0
        && weight >= _options.Weight
        && use >= _options.Moving.LeastRate * _options.Moving.Period.TotalSeconds
        && (weight > _options.Weight || use > ownUse * MasterBonus);
}
