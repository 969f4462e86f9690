using Cluster.ConsensusNode.State;

namespace Cluster.Integration.Tests.Chaos;

/// <summary>Compares the claims of all leaders of a run (S2).</summary>
internal static class LeaseCheck
{
    /// <summary>Every term with two leaders, and every leader that was elected within the lease of an earlier one.</summary>
    public static IReadOnlyList<string> Find(IEnumerable<LeaseClaim> claims)
    {
        List<string> found = [];
        LeaseClaim longest = new(0, 0, long.MinValue);
        foreach (IGrouping<ulong, LeaseClaim> term in claims.GroupBy(claim => claim.Term).OrderBy(term => term.Key))
        {
            LeaseClaim last = term.MaxBy(claim => claim.Until);
            if (term.Any(claim => claim.Since != last.Since))
            {
                found.Add($"term {term.Key} had two leaders");
            }

            if (last.Since < longest.Until)
            {
                found.Add($"term {term.Key} began {longest.Until - last.Since} ns before the lease of term {longest.Term} ended");
            }

            longest = last.Until > longest.Until ? last : longest;
        }

        return found;
    }
}
