using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>The Debian package of a release, which is built once from git history.</summary>
internal static class ReleasedPackage
{
    public static async Task<string> GetAsync(string commit)
    {
        ProcessResult result = await ProcessRunner.RunAsync(
            Path.Combine(RepositoryLayout.Root, "tests/Integration/Release/package.sh"), [commit], TimeSpan.FromMinutes(30));
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output.Trim();
    }
}
