using Cluster.Runtime.Metrics;

namespace Cluster.Runtime.Tests;

public sealed class FreeSpaceWatchTests
{
    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(0, 32, true)]
    [InlineData(16, 32, false)]
    [InlineData(63, 100_000, true)]
    [InlineData(64, 100_000, false)]
    public void A_disk_is_full_when_little_is_free_both_in_bytes_and_for_its_size(long freeMiB, long totalMiB, bool isFull) =>
        Assert.Equal(isFull, FreeSpaceWatch.LacksRoom((freeMiB << 20, totalMiB << 20)));
}
