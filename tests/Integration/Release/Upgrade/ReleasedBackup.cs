using Cluster.Membership;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A nightly backup by a released clusterctl, of a cluster at this checkout's feature level.</summary>
internal static class ReleasedBackup
{
    /// <summary>The release saves and verifies it. It would lose data in restoring a higher level, so it refuses that.</summary>
    public static async Task AssertWorksAsync(Node node, string release)
    {
        ProgramSet released = (await ReleasedBuild.GetAsync(release)).Programs;
        using var folder = new TemporaryFolder();
        string file = folder["nightly"];
        string[] restore =
            ["restore", file, "--data-dir", folder["data"], "--node", node.Name, "--yes", Node.ClusterName, "--who", "ann"];

        await released.CtlAsync([.. node.Endpoint, "backup", file]);
        Assert.Contains("n1, n2, n3", await released.CtlAsync("backup", "--check", file), StringComparison.Ordinal);

        if (ReleasedBuild.IsOfLowerLevel(release))
        {
            // The daemon hides the level from a release that could not even save the file otherwise.
            uint seen = ReleaseHistory.Since(ReleaseHistory.V090).Contains(release) ? FeatureLevels.Understood : 0;
            Exception refused = await Assert.ThrowsAnyAsync<Exception>(() => released.CtlAsync(restore));
            Assert.Contains($"feature level {seen}", refused.Message, StringComparison.Ordinal);
        }
        else
        {
            await released.CtlAsync(restore);
            Directory.Delete(folder["data"], recursive: true);
        }

        Assert.Matches(
            $"\"featureLevel\": ?{FeatureLevels.Understood}",
            await ProgramSet.Current.CtlAsync("backup", "--check", file, "--json"));
        await ProgramSet.Current.CtlAsync(restore);
    }
}
