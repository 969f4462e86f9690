using Cluster.Consensus;

namespace Cluster.Locks.Mastering;

/// <content>What the members know of each other: abilities and load.</content>
public sealed partial class LockSpaceCore
{
    /// <summary>Who masters resources in the newest generation whose members were all introduced.</summary>
    public MasteringPolicy Policy => _view.Policy;

    /// <summary>Whether this member's node counts as busy.</summary>
    public bool IsBusy => _view.Loads.Own.IsBusy;

    /// <summary>Whether all members of this generation have an ability. False from a start until all are introduced.</summary>
    public bool AllHave(Abilities ability) => _view.Abilities.AllHave(ability);

    /// <summary>The members that lack an ability, for people; empty if none does.</summary>
    public string DescribeLacking(Abilities ability) => _view.Abilities.DescribeLacking(ability);

    /// <summary>A measurement of the node's load, in percent of its CPU time; expected about once a second.</summary>
    public void SetLoad(int percent, MonotonicTime now)
    {
        if (State == LockSpaceState.Ended || !_view.Abilities.Has(Self, Abilities.Load))
        {
            return;
        }

        Enter(now);
        if (_view.Loads.Own.Add(percent, _view.Now))
        {
            _heartbeats.AnnounceLoad();
        }
    }
}
