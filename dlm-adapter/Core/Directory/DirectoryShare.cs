using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>One of the parts into which the directory is divided.</summary>
/// <param name="Member">Who keeps it.</param>
/// <param name="Seed">What a name is mixed with to find out how well it fits.</param>
internal readonly record struct DirectoryShare(MemberId Member, ulong Seed)
{
    /// <summary>Each member has as many parts as its weight. If that is 0 for all of them, each has one.</summary>
    public static DirectoryShare[] Of(IEnumerable<(MemberId Member, int Weight)> members)
    {
        (MemberId Member, int Weight)[] all = [.. members];
        bool anyWeight = Array.Exists(all, static each => each.Weight > 0);
        return
        [
            .. all.SelectMany(each => Enumerable.Range(0, anyWeight ? each.Weight : 1)
                .Select(part => new DirectoryShare(each.Member, (each.Member.Value + ((ulong)part << 56)) * 0x9E3779B97F4A7C15UL))),
        ];
    }
}
