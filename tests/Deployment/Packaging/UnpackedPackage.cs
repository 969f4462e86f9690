namespace Cluster.Packaging.Tests;

/// <summary>The files of a package in a folder that every user can read. No maintainer script runs.</summary>
internal sealed class UnpackedPackage(string root)
{
    public string Root => root;

    public string this[string path] => Path.Combine(root, path);

    /// <summary>All files, links and folders, relative to <see cref="Root"/>.</summary>
    public string[] Entries => [.. Directory.EnumerateFileSystemEntries(Root, "*", SearchOption.AllDirectories)
        .Select(entry => Path.GetRelativePath(Root, entry))];

    /// <summary>Unpacks into a new folder within a temporary one, and opens both to every user.</summary>
    public static async Task<UnpackedPackage> OfAsync(string package, string folder)
    {
        await ThrowAwayRoot.RunAsync("dpkg-deb", ["--extract", package, folder]);
        await ThrowAwayRoot.RunAsync("chmod", ["755", folder, Path.GetDirectoryName(folder)!]);
        return new UnpackedPackage(folder);
    }
}
