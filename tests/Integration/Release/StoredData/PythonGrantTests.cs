using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A Python program that executes itself after an upgrade finds the grants that the released client recorded.</summary>
public sealed class PythonGrantTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.Since(ReleaseHistory.V090)];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_grants_of_a_released_client_are_inherited(string release)
    {
        using TemporaryFolder recorded = await Recordings.UnpackAsync(release, "python-grants.tar.gz", async folder =>
        {
            using TemporaryFolder source = await Recordings.CheckOutAsync(release);
            await RunAsync("write", source.Path, folder);
            return [folder["name"], folder["content"]];
        });

        Assert.Equal(
            ["/run/cluster/lockd.sock orders 0801", @"1 'gr\xf6\xdfe' 4 1001", "3 'ledger' 6 1003"],
            (await RunAsync("read", RepositoryLayout.Root, recorded)).Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    private static Task<string> RunAsync(string verb, string root, TemporaryFolder folder) => Command.RunAsync(
        "python3", "-B", $"{Recordings.Sources}/StoredData/python_grants.py", verb, $"{root}/api/Python", folder.Path);
}
