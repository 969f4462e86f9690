using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A program compiled against the released libraries runs on the current ones without being recompiled.</summary>
[Tier(Tier.Full)]
public sealed class ReleasedLibraryUserTests
{
    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_released_workload_takes_locks_with_the_current_libraries_in_place_of_its_own(string commit)
    {
        ReleasedBuild release = await ReleasedBuild.GetAsync(commit);
        using TemporaryFolder folder = new();
        string workload = await WithCurrentLibrariesAsync(release.Programs.Workload, folder["workload"]);

        await using WorkingCluster cluster = new(2, ProgramSet.Current with { Workload = workload });
        await cluster.StartAsync();
        await cluster.StopAndAuditAsync();
    }

    /// <summary>Copies a program and replaces its libraries, so that a type that moved without a forward fails to load.</summary>
    private static async Task<string> WithCurrentLibrariesAsync(string program, string folder)
    {
        await Command.RunAsync("cp", "-R", Path.GetDirectoryName(program)!, folder);
        string copy = Path.Combine(folder, Path.GetFileName(program));

        // Without this list the runtime takes every assembly in the folder, also those that the release did not have.
        File.Delete($"{copy}.deps.json");
        foreach (string released in Directory.GetFiles(folder, "Cluster.*.dll").Where(IsLibrary))
        {
            File.Delete(released);
        }

        // The daemon's output has the assemblies that the workload no longer references; they may hold forwards.
        string daemon = Path.GetDirectoryName(RepositoryLayout.Program("api/Server", "clusterd.dll"))!;
        string workload = Path.GetDirectoryName(RepositoryLayout.Program("api/Cli", "clusterctl.dll"))!;
        string[] current = [.. Directory.GetFiles(daemon, "Cluster.*.dll"), .. Directory.GetFiles(workload, "*.dll")];
        foreach (string library in current.Where(IsLibrary))
        {
            File.Copy(library, Path.Combine(folder, Path.GetFileName(library)), overwrite: true);
        }

        return copy;
    }

    /// <summary>The workload's own code is in its program, in the demo's cluster, and in 0.6.0 in test assemblies.</summary>
    private static bool IsLibrary(string path) =>
        Path.GetFileName(path)
            is not ("cluster-workload.dll" or "clusterctl.dll" or "Cluster.DevCluster.dll" or "System.CommandLine.dll")
        && !Path.GetFileName(path).StartsWith("Cluster.Tests.", StringComparison.Ordinal);
}
