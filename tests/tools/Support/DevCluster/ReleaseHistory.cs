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

    /// <summary>0.9.0.</summary>
    public const string V090 = "7e1263d2";

    /// <summary>Oldest first.</summary>
    public static IReadOnlyList<string> All { get; } = [V060, V070, V080, V090];

    public static string Latest => All[^1];

    /// <summary>A release and all later ones.</summary>
    public static IEnumerable<string> Since(string release) => All.SkipWhile(each => each != release);

    public static Version VersionOf(string release) => release switch
    {
        V060 => new(0, 6, 0),
        V070 => new(0, 7, 0),
        V080 => new(0, 8, 0),
        V090 => new(0, 9, 0),
        _ => throw new ArgumentException($"{release} is no release; add it to ReleaseHistory", nameof(release)),
    };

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
