using System.Formats.Tar;
using System.IO.Compression;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster;

/// <summary>The releases, each named by its commit, and where their recordings are.</summary>
public static class ReleaseHistory
{
    /// <summary>0.6.0.</summary>
    public const string V060 = "d00cff16";

    /// <summary>0.7.0.</summary>
    public const string V070 = "80adadd2";

    /// <summary>0.8.0.</summary>
    public const string V080 = "290497de";

    /// <summary>Oldest first.</summary>
    public static IReadOnlyList<string> All { get; } = [V060, V070, V080];

    public static string Latest => All[^1];

    /// <summary>A release and all later ones.</summary>
    public static IEnumerable<string> Since(string release) => All.SkipWhile(each => each != release);

    public static string PathOf(string release, string name) =>
        Path.Combine(RepositoryLayout.Root, "tests", "Integration", "Release", "Recorded", release, name);

    /// <summary>A private copy of the files in a recorded archive.</summary>
    public static TemporaryFolder Unpack(string release, string name)
    {
        using GZipStream archive = new(File.OpenRead(PathOf(release, name)), CompressionMode.Decompress);
        TemporaryFolder folder = new();
        TarFile.ExtractToDirectory(archive, folder.Path, overwriteFiles: false);
        return folder;
    }
}
