using Cluster.Tests.DevCluster;

namespace Cluster.Api.Demo.Tests;

/// <summary>The Python client in the quick tier, on a real node. The integration tests have the rest.</summary>
public sealed class PythonLockTests
{
    private const string Program = """
        import sys, clusterd
        locks = clusterd.Locks(sys.argv[1], socket=sys.argv[2], connect_timeout=80)
        with locks.lock("job", timeout=80) as first:
            try:
                locks.acquire("job", timeout=0)
            except clusterd.LockBusyError:
                print("busy")
        with locks.lock("job", timeout=80) as second:
            print(second.token > first.token)
        """;

    [Fact]
    public async Task A_lock_excludes_a_second_request_and_passes_on_with_a_greater_token()
    {
        Assert.SkipUnless(Programs.Installed("python3"), Programs.Missing("python3"));
        using TemporaryFolder folder = new();
        await using LocalCluster cluster = await LocalCluster.StartAsync(
            new() { Folder = folder.Path, NodeCount = 1, Timing = "wan", WithFenceDevices = false },
            TestContext.Current.CancellationToken);

        ProcessResult result = await ProcessRunner.RunAsync(
            "env",
            [
                $"PYTHONPATH={RepositoryLayout.Root}/api/Python", "python3", "-Bc", Program,
                LocalCluster.UserSpaceSpace, cluster.Nodes[0].LockdSocket,
            ],
            2 * Eventually.Deadline);

        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Equal("busy\nTrue\n", result.Output);
    }
}
