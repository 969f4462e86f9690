using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>Records the files that a program leaves for its successor on the same machine.</summary>
/// <remarks>
/// Their readers are internal, so the tests that open them are in the readers' own test projects: <c>ReleasedRecordTests</c>
/// and <c>ReleasedGrantTests</c>.
/// </remarks>
public sealed class BootRecordTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V070)];

    public static TheoryData<string> ReleasesWithGrants => [.. ReleaseHistory.Since(ReleaseHistory.V080)];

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

    [Theory]
    [MemberData(nameof(ReleasesWithGrants))]
    public async Task Grants_testimonies_actions_and_a_workers_state_are_recorded(string release)
    {
        using TemporaryFolder grants = await Recordings.UnpackAsync(
            release, "grant-records.tar.gz", folder => RunAsync(folder["run"], "GrantRecords", "Cluster.Locks.Tests", "lockd"));
        using TemporaryFolder host = await Recordings.UnpackAsync(
            release,
            "host-records.tar.gz",
            folder => RunAsync(folder["host"], "HostRecords", "Cluster.Api.Tests", "clusterctl", "clusterd"));

        Assert.All(
            [grants["run/lockd.sock+orders.grants"], grants["run/lockd.sock.orders.testimony"], host["host/worker"]],
            path => Assert.True(Path.Exists(path), $"{path} is not recorded"));

        async Task<string[]> RunAsync(string output, string source, string name, params string[] programs)
        {
            ReleasedBuild build = await ReleasedBuild.GetAsync(release);
            await Command.RunAsync(await build.CompileAsync($"{source}.cs.txt", $"{output}-build", name, programs), output);
            return [output];
        }
    }
}
