using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Tests.Support;

namespace Cluster.Kernel.Failover.Tests;

/// <summary>
/// GFS2 marks a new inode's block in one transaction, waits for its cluster locks, and writes the inode in another
/// (gfs2_create_inode). A crash in between leaks that block, whatever provides the membership. Nothing refers to it.
/// </summary>
internal static partial class InterruptedCreates
{
    /// <summary>Takes their findings out of the result of <c>fsck.gfs2 -n</c>, if they add up exactly.</summary>
    /// <param name="fsck">The result.</param>
    /// <param name="most">How many creates can have been interrupted.</param>
    public static ProcessResult Without(ProcessResult fsck, int most)
    {
        Match found = Findings().Match(fsck.Error);
        long[] All(string group) =>
            [.. found.Groups[group].Captures.Select(each => long.Parse(each.Value, CultureInfo.InvariantCulture))];
        long[] blocks = All("invalid");
        bool addsUp = found.Success
            && blocks.Length <= most
            && blocks.SequenceEqual(All("marked"))
            && All("realFree").Sum() - All("free").Sum() == blocks.Length
            && All("inodes").Sum() - All("realInodes").Sum() == blocks.Length;
        string rest = fsck.Error[found.Length..];
        return addsUp ? fsck with { Error = rest, ExitCode = rest.Length == 0 ? 0 : fsck.ExitCode } : fsck;
    }

    [GeneratedRegex(
        @"\A(Found invalid inode at block (?<invalid>\d+) \S+\n"
        + @"Block \k<invalid> \S+ was 'inode', should be free\.\nThe bitmap inconsistency was ignored\.\n)+"
        + @"((Block (?<marked>\d+) \S+ bitmap says 3 \(inode\) but FSCK saw 0 \(free\)\n"
        + @"Bitmap at block \k<marked> \S+ left inconsistent\n)+"
        + @"RG #\d+ \S+ free count inconsistent: is (?<free>\d+) should be (?<realFree>\d+)\n"
        + @"RG #\d+ \S+ Inode count inconsistent: is (?<inodes>\d+) should be (?<realInodes>\d+)\n"
        + @"Resource group counts left inconsistent\n)+")]
    private static partial Regex Findings();
}
