using System.Runtime.CompilerServices;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Spreads names over members so that a member that comes or goes moves only its own share (highest random weight: Thaler and
/// Ravishankar, IEEE/ACM ToN 6(1), 1998). All members of a generation compute the same.
/// </summary>
internal static class Rendezvous
{
    /// <summary>The member for a name; <paramref name="shares"/> must not be empty.</summary>
    public static MemberId Choose(ResourceName name, ReadOnlySpan<DirectoryShare> shares) =>
        Improve(name, shares, (shares[0].Member, 0)).Member;

    /// <summary>The best of these shares and of those that were tried so far.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static (MemberId Member, ulong Fit) Improve(
        ResourceName name, ReadOnlySpan<DirectoryShare> shares, (MemberId Member, ulong Fit) soFar)
    {
        (MemberId best, ulong bestFit) = soFar;
        foreach (DirectoryShare share in shares)
        {
            ulong fit = Fit(name.Hash, share.Seed);
            if (fit > bestFit || (fit == bestFit && (share.Member < best || best == MemberId.None)))
            {
                best = share.Member;
                bestFit = fit;
            }
        }

        return (best, bestFit);
    }

    /// <summary>Orders members in a way that is unrelated to the order of joining.</summary>
    public static ulong RankOf(MemberId member) => Fit(0, member.Value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Fit(ulong name, ulong seed)
    {
        ulong mixed = name ^ seed;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9UL;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EBUL;
        return mixed ^ (mixed >> 31);
    }
}
