using Cluster.Api.Server.Kubernetes;
using Cluster.Consensus;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class KubeletPathsTests
{
    [Fact]
    public void A_path_is_filtered_from_its_third_failure_until_its_next_success()
    {
        FakeTimeProvider time = new();
        KubeletPaths paths = new(time);
        NodeId node = new(2);
        List<bool> filtered = [];
        foreach (bool isReached in (bool[])[false, false, false, true])
        {
            Assert.True(paths.IsDue(node));
            paths.Tested(node, isReached);
            filtered.Add(paths.IsFiltered(node));
            time.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.Equal([false, false, true, false], filtered);
        Assert.False(paths.IsDue(node));
    }
}
