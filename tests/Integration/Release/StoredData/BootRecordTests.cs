using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Records the files that a program leaves for its successor on the same boot.</summary>
/// <remarks>
/// Their readers are internal, so the tests that open them are in the readers' own test projects: <c>ReleasedRecordTests</c>.
/// </remarks>
public sealed class BootRecordTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V070)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task What_a_released_program_leaves_for_its_successor_is_recorded(string release)
    {
        using TemporaryFolder recorded = await Recordings.UnpackAsync(release, "boot-records.tar.gz", async folder =>
        {
            ReleasedBuild build = await ReleasedBuild.GetAsync(release);
            string daemon = await build.CompileAsync("DaemonRecords.cs.txt", folder["a"], "Cluster.Membership.Tests", "clusterd");
            string locks =
                await build.CompileAsync("LockRecords.cs.txt", folder["b"], "Cluster.Locks.Tests", "lockd", "cluster-dlmd");
            await Command.RunAsync(daemon, folder["data"]);
            await Command.RunAsync(locks, folder["run"]);
            return [folder["data"], folder["run"]];
        });

        Assert.All(
            ["data/holders", "data/memberships", "run/lockd.sock.orders.member", "run/spaces", "run/journal"],
            name => Assert.True(Path.Exists(recorded[name]), $"{name} is not recorded"));
    }
}
