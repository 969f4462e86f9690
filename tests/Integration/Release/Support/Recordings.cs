using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Release;

/// <summary>What each release wrote and offered, kept in <c>Recorded/COMMIT</c>.</summary>
/// <remarks>
/// To add a release, set <see cref="ReleasedBuild.Commit"/> and run this namespace with <c>CLUSTER_GOLDEN=write</c>. Only missing
/// files are written, and always by the released programs, so a change in the checkout can't alter a recording.
/// </remarks>
internal static class Recordings
{
    /// <summary>The folder of these tests.</summary>
    public static string Sources { get; } = Path.Combine(RepositoryLayout.Root, "tests", "Integration", "Release");

    /// <summary>The commits of all releases, including a latest one that is yet to be recorded.</summary>
    public static IEnumerable<string> Releases => Directory.GetDirectories(Path.Combine(Sources, "Recorded"))
        .Select(folder => Path.GetFileName(folder))
        .Union([ReleasedBuild.Commit])
        .Order(StringComparer.Ordinal);

    /// <summary>The path of a recorded file.</summary>
    /// <param name="release">One of <see cref="Releases"/>.</param>
    /// <param name="name">The file's name.</param>
    /// <param name="record">Writes the file to the given path, when it is missing and recording is asked for.</param>
    public static async Task<string> FindAsync(string release, string name, Func<ReleasedBuild, string, Task> record)
    {
        string path = Path.Combine(Sources, "Recorded", release, name);
        if (!File.Exists(path) && release == ReleasedBuild.Commit
            && Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await record(await ReleasedBuild.GetAsync(), path);
        }

        Assert.True(File.Exists(path), $"{path} is missing. Record it with CLUSTER_GOLDEN=write.");
        return path;
    }
}
