using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The files of a package in a folder that every user can read. No maintainer script runs.</summary>
internal sealed class UnpackedPackage : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public string Root => _folder.Path;

    public string this[string path] => _folder[path];

    /// <summary>All files, links and folders, relative to <see cref="Root"/>.</summary>
    public string[] Entries => [.. Directory.EnumerateFileSystemEntries(Root, "*", SearchOption.AllDirectories)
        .Select(entry => Path.GetRelativePath(Root, entry))];

    public static async Task<UnpackedPackage> OfAsync(string package)
    {
        UnpackedPackage unpacked = new();
        await ThrowAwayRoot.RunAsync("dpkg-deb", ["--extract", package, unpacked.Root]);
        await ThrowAwayRoot.RunAsync("chmod", ["755", unpacked.Root]);
        return unpacked;
    }

    public void Dispose() => _folder.Dispose();
}
