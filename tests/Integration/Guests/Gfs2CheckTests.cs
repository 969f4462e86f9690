using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Guests;

public sealed class Gfs2CheckTests
{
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
    [InlineData(8, "", false)]
    public void Only_wrong_totals_are_no_damage(int exitCode, string findings, bool isClean) =>
        Assert.Equal(isClean, Gfs2Check.IsClean(new ProcessResult(exitCode, "fsck.gfs2 complete\n", findings)));
}
