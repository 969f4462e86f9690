using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>How much each member uses one tree, smoothed: each period counts as much as all before it.</summary>
internal sealed class TreeActivity(ResourceName root)
{
    public readonly ResourceName Root = root;

    // Few members share a tree, so these are gone through.
    private readonly List<Share> _shares = [];

    /// <summary>Who was ahead of the master when it was last looked at, and how many times in a row.</summary>
    public MemberId Ahead;
    public int PeriodsAhead;

    /// <summary>False once hardly anybody has used it for a while.</summary>
    public bool IsUsed => _shares.Exists(static share => share.Smoothed >= 0.5);

    public IReadOnlyList<Share> Shares => _shares;

    public void Count(MemberId member)
    {
        foreach (Share known in _shares)
        {
            if (known.Member == member)
            {
                known.Count++;
                return;
            }
        }

        _shares.Add(new Share(member) { Count = 1 });
    }

    /// <summary>Requests and conversions of a member in one period.</summary>
    public double Of(MemberId member) => _shares.Find(share => share.Member == member)?.Smoothed ?? 0;

    public void EndPeriod()
    {
        foreach (Share share in _shares)
        {
            share.Smoothed = (share.Smoothed + share.Count) / 2;
            share.Count = 0;
        }
    }

    internal sealed class Share(MemberId member)
    {
        public readonly MemberId Member = member;
        public int Count;
        public double Smoothed;
    }
}
