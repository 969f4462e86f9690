using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>A schedule that one of two nodes must keep, and the bounds on its beginning by that node's clock.</summary>
/// <param name="Schedule">The turns.</param>
/// <param name="Earliest">The contact was no earlier. The node's turns end as counted from here.</param>
/// <param name="Latest">The contact was no later. The node's turns begin as counted from here.</param>
public readonly record struct TurnBinding(TurnSchedule Schedule, MonotonicTime Earliest, MonotonicTime Latest)
{
    /// <summary>The earliest start of an order that ends within a turn of the node; the distant future for none.</summary>
    internal MonotonicTime NextStart(bool isLower, MonotonicTime notBefore, TimeSpan length, int unused = 0)
    {
        foreach ((bool isOfLower, TimeSpan from, TimeSpan to) in Schedule.Turns().Skip(unused))
        {
            MonotonicTime start = MonotonicTime.Max(notBefore, Latest + from);
            if (isOfLower == isLower && start + length <= Earliest + to)
            {
                return start;
            }
        }

        return MonotonicTime.DistantFuture;
    }
}
