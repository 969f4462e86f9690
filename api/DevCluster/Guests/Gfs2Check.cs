using System.Text.RegularExpressions;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>Reads the result of <c>fsck.gfs2 -n</c>.</summary>
public static partial class Gfs2Check
{
    /// <summary>Whether it found no damage. With -n it can exit with 0 in spite of a dirty journal.</summary>
    public static bool IsClean(ProcessResult fsck) =>
        (fsck.ExitCode == 0 || HasOnlyWrongTotals(fsck))
        && !(fsck.Output + fsck.Error).Contains("is dirty", StringComparison.Ordinal);

    /// <summary>
    /// Whether its only finding is in the totals that df shows. At a journal replay the kernel updates them without a lock
    /// (update_statfs_inode), and can later overwrite another node's update from its cache, whatever provides the membership.
    /// </summary>
    public static bool HasOnlyWrongTotals(ProcessResult fsck) => WrongTotals().IsMatch(fsck.Error);

    [GeneratedRegex(
        @"\A\s*The statfs file is wrong:(\s+(\w+ statfs values:|\w+: +\d+ \(0x\w+\)))+\s+The statfs file was not fixed\.\s*\z")]
    private static partial Regex WrongTotals();
}
