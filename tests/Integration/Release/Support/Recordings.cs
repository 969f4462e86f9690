using System.Text;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>What each release wrote and offered, kept in <c>Recorded/COMMIT</c>.</summary>
/// <remarks>
/// To add a release, name it in <see cref="ReleaseHistory"/> and run this namespace with <c>CLUSTER_GOLDEN=write</c>. Only
/// missing files are written, and always by the released code, so a change in the checkout can't alter a recording.
/// </remarks>
internal static class Recordings
{
    /// <summary>The folder of these tests.</summary>
    public static string Sources { get; } = Path.Combine(RepositoryLayout.Root, "tests", "Integration", "Release");

    /// <summary>The path of a recorded file.</summary>
    /// <param name="release">One of <see cref="ReleaseHistory.All"/>.</param>
    /// <param name="name">The file's name.</param>
    /// <param name="record">Writes the file to the given path, when it is missing and recording is asked for.</param>
    public static async Task<string> FindAsync(string release, string name, Func<string, Task> record)
    {
        string path = ReleaseHistory.PathOf(release, name);
        if (!File.Exists(path) && Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await record(path);
        }

        Assert.True(File.Exists(path), $"{path} is missing. Record it with CLUSTER_GOLDEN=write.");
        return path;
    }

    /// <summary>A private copy of the files in a recorded archive.</summary>
    /// <param name="release">One of <see cref="ReleaseHistory.All"/>.</param>
    /// <param name="name">The archive's name.</param>
    /// <param name="record">Fills a folder, and returns the files and folders in it that are to be kept.</param>
    public static async Task<TemporaryFolder> UnpackAsync(
        string release, string name, Func<TemporaryFolder, Task<string[]>> record)
    {
        await FindAsync(release, name, async path =>
        {
            using TemporaryFolder folder = new();
            string[] kept = await record(folder);
            AssertAnonymous(kept, folder.Path);
            await Command.RunAsync(
                "tar",
                [
                    "-czf", path, "--owner=0", "--group=0", "--numeric-owner", "--sort=name", "-C", folder.Path,
                    .. kept.Select(each => Path.GetRelativePath(folder.Path, each)),
                ]);
        });
        return ReleaseHistory.Unpack(release, name);
    }

    /// <summary>The files of a release's commit.</summary>
    public static async Task<TemporaryFolder> CheckOutAsync(string release)
    {
        TemporaryFolder folder = new();
        await Command.RunAsync("git", "-C", RepositoryLayout.Root, "archive", "--output", folder["source.tar"], release);
        await Command.RunAsync("tar", "-xf", folder["source.tar"], "-C", folder.Path);
        return folder;
    }

    private static void AssertAnonymous(string[] kept, string folder)
    {
        // A very short host name would be found in random bytes.
        string[] traces = [.. new[] { folder, RepositoryLayout.Root, Environment.MachineName }.Where(each => each.Length > 4)];
        foreach (string file in kept.SelectMany(each =>
            File.Exists(each) ? [each] : Directory.GetFiles(each, "*", SearchOption.AllDirectories)))
        {
            string text = File.ReadAllText(file, Encoding.Latin1);
            Assert.All(traces, trace => Assert.False(text.Contains(trace, StringComparison.Ordinal), $"{file} names {trace}"));
        }
    }
}
