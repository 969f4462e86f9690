using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// How a monitor finds the extent of a cut between members that it still reaches. Each broken link is tested from its other end,
/// one member on each side tests all its links, and the rest of that side test those that it found broken.
/// </summary>
internal static class CutSurvey
{
    /// <param name="silent">For each member that misses acknowledgements, whose they are. No list is empty.</param>
    /// <param name="all">All members.</param>
    /// <param name="isLasting">
    /// Whether the misses are more than slow handshakes. If they show no two sides then, both ends of each test all their links.
    /// Otherwise the few that test theirs would look worse to the cluster than the faulty members.
    /// </param>
    /// <returns>The links that each member is to test.</returns>
    public static Dictionary<MemberId, MemberId[]> Plan(
        SortedDictionary<MemberId, MemberId[]> silent, MemberId[] all, bool isLasting)
    {
        Dictionary<MemberId, MemberId[]> plan = [];
        Dictionary<MemberId, MemberId[]> sides = [];
        var links = silent.SelectMany(each => each.Value, (each, to) => (From: each.Key, To: to));
        foreach (IGrouping<MemberId, MemberId> missedBy in links.GroupBy(link => link.To, link => link.From))
        {
            MemberId member = missedBy.Key;
            MemberId opposite = missedBy.MaxBy(other => silent[other].Length);
            if (!sides.TryGetValue(opposite, out MemberId[]? side))
            {
                sides[opposite] = side = SideOf(opposite);
            }

            bool explores = silent[opposite][0] == member || (isLasting && side.Length == 0);
            plan[member] = explores && Misses(member, opposite) ? all : [.. missedBy.Union(side).Order()];
        }

        return plan;

        bool Misses(MemberId from, MemberId to) => silent.TryGetValue(from, out MemberId[]? missed) && missed.Contains(to);

        // Two members that also miss the same third are not two sides: each has a fault of its own, or is slow to open its links.
        MemberId[] SideOf(MemberId member) =>
            silent[member].Where(other => Misses(other, member)).Select(other => silent[other]).MaxBy(missed => missed.Length)
                is { } seen && !seen.Intersect(silent[member]).Any() ? seen : [];
    }
}
