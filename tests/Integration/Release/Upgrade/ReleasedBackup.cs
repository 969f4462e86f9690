using Cluster.Membership;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A nightly backup by a released clusterctl, of a cluster that is above that release's feature level.</summary>
internal static class ReleasedBackup
{
    /// <summary>The release saves and verifies it. It would lose data in a restore, so it must refuse that.</summary>
    public static async Task AssertWorksAsync(Node node, ProgramSet released)
    {
        using var folder = new TemporaryFolder();
        string file = folder["nightly"];
        string[] restore =
            ["restore", file, "--data-dir", folder["data"], "--node", node.Name, "--yes", Node.ClusterName, "--who", "ann"];

        await released.CtlAsync([.. node.Endpoint, "backup", file]);
        Assert.Contains("n1, n2, n3", await released.CtlAsync("backup", "--check", file), StringComparison.Ordinal);

        Exception refused = await Assert.ThrowsAnyAsync<Exception>(() => released.CtlAsync(restore));
        Assert.Contains("feature level 0", refused.Message, StringComparison.Ordinal);
        Assert.Matches(
            $"\"featureLevel\": ?{FeatureLevels.Understood}",
            await ProgramSet.Current.CtlAsync("backup", "--check", file, "--json"));
        await ProgramSet.Current.CtlAsync(restore);
    }
}
