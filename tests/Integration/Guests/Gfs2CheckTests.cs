using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Guests;

public sealed class Gfs2CheckTests
{
    private const string Progress = "Initializing fsck\nValidating resource group index.\n"
        + "Level 1 resource group check: Checking if all rgrp and rindex values are good.\n(level 1 passed)\n"
        + "Starting pass1\nReconciling bitmaps.\nreconcile_bitmaps completed in 0.012s\npass1 completed in 1m0.930s\n"
        + "Starting pass2\n\r40 percent complete.\rpass2 completed in 2.001s\n"
        + "Starting check_statfs\ncheck_statfs completed in 0.000s\nfsck.gfs2 complete\n";

    private const string WrongTotals = """
        The statfs file is wrong:

        Current statfs values:
        blocks:  65508 (0xffe4)
        free:    58559 (0xe4bf)
        dinodes: 22 (0x16)

        Calculated statfs values:
        blocks:  65508 (0xffe4)
        free:    58557 (0xe4bd)
        dinodes: 24 (0x18)
        The statfs file was not fixed.

        """;

    [Theory]
    [InlineData(0, "", true)]
    [InlineData(4, WrongTotals, true)]
    [InlineData(4, "Block 17 (0x11) was data, should be free.\n" + WrongTotals, false)]
    [InlineData(0, "Journal #1 (\"journal0\") is dirty\n", false)]
    [InlineData(0, "Block 17 (0x11) was data, should be free.\n", false)]
    [InlineData(8, "", false)]
    public void Only_wrong_totals_are_no_damage(int exitCode, string findings, bool isClean) =>
        Assert.Equal(isClean, Gfs2Check.IsClean(new ProcessResult(exitCode, Progress, findings)));

    [Theory]
    [InlineData(0, "")]
    [InlineData(4, WrongTotals)]
    public void A_finding_on_standard_output_is_damage(int exitCode, string findings)
    {
        string output = Progress.Replace("Starting check", "Directory '..' is wrong\nStarting check", StringComparison.Ordinal);
        Assert.False(Gfs2Check.IsClean(new ProcessResult(exitCode, output, findings)));
    }
}
