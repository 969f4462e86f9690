using Cluster.Benchmarks.Scale;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Api;

/// <summary>What idle daemons cost while operators have their pages open.</summary>
internal static class PagePart
{
    /// <returns>Null where there is no browser.</returns>
    public static async Task<IdleReport?> RunAsync(ApiOptions options, string folder, Action<string> tell)
    {
        if (!Programs.Installed("chromium"))
        {
            tell($"left out: {Programs.Missing("chromium")}");
            return null;
        }

        return await IdlePart.RunAsync("lan", options.Quick, options.IdleTime, folder, tell, cluster => new OpenPages(cluster.Nodes, folder));
    }
}
