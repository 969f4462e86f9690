using System.Text.RegularExpressions;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>Reads the result of <c>fsck.gfs2 -n</c>.</summary>
public static partial class Gfs2Check
{
    /// <summary>Whether it found no damage. It prints findings to both streams, and exits with 0 after some.</summary>
    public static bool IsClean(ProcessResult fsck) =>
        (fsck is { ExitCode: 0, Error: "" } && ShowsOnlyProgress(fsck)) || HasOnlyWrongTotals(fsck);

    /// <summary>
    /// Whether its only finding is in the totals that df shows. At a journal replay the kernel updates them without a lock
    /// (update_statfs_inode), and can later overwrite another node's update from its cache, whatever provides the membership.
    /// </summary>
    public static bool HasOnlyWrongTotals(ProcessResult fsck) => WrongTotals().IsMatch(fsck.Error) && ShowsOnlyProgress(fsck);

    /// <summary>Two holders at once would confirm the same value, and so would the successor of a lost write.</summary>
    public static bool IsCounterExact(long counter, IReadOnlyCollection<long> confirmed) =>
        confirmed.Count > 0 && confirmed.Distinct().Count() == confirmed.Count && confirmed.Max() <= counter
        && counter - confirmed.Count <= 1;

    private static bool ShowsOnlyProgress(ProcessResult fsck) => Steps().IsMatch(Percentage().Replace(fsck.Output, ""));

    [GeneratedRegex(@"\r\d+ percent complete\.\r")]
    private static partial Regex Percentage();

    [GeneratedRegex(
        @"\AInitializing fsck\nValidating resource group index\.\nLevel 1 resource group check: .*\n\(level 1 passed\)\n"
        + @"((Starting \w+|Reconciling bitmaps\.|\w+ completed in [\ddhm.]+s)\n)+fsck\.gfs2 complete\n\z")]
    private static partial Regex Steps();

    [GeneratedRegex(
        @"\A\s*The statfs file is wrong:(\s+(\w+ statfs values:|\w+: +\d+ \(0x\w+\)))+\s+The statfs file was not fixed\.\s*\z")]
    private static partial Regex WrongTotals();
}
