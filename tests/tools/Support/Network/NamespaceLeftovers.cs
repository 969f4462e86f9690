namespace Cluster.Tests.Support.Network;

/// <summary>What test runs that died left behind: namespaces, what runs in them, and their folders.</summary>
public static class NamespaceLeftovers
{
    /// <summary>Makes a folder that goes the same way when this process dies without removing it.</summary>
    public static string MakeFolder() => Directory.CreateTempSubdirectory($"{NetworkNamespace.Prefix}-{OwnerProcess.Own}-").FullName;

    /// <summary>Removes all of it. What living processes hold is not touched.</summary>
    public static void Remove()
    {
        RemoveIn(NetworkNamespace.Folder, path => NetworkNamespace.Remove(Path.GetFileName(path)));
        RemoveIn(Path.GetTempPath(), path => Directory.Delete(path, recursive: true));
    }

    private static void RemoveIn(string folder, Action<string> remove)
    {
        foreach (string path in Entries(folder))
        {
            try
            {
                remove(path);
            }
            catch (Exception e) when (e is InvalidOperationException or IOException)
            {
                // Another test process is removing it too. What stays is found again by the next call.
            }
        }
    }

    private static IReadOnlyList<string> Entries(string folder) => Directory.Exists(folder)
        ? [.. Directory.EnumerateFileSystemEntries(folder, $"{NetworkNamespace.Prefix}-*").Where(path => !OwnerProcess.MayLive(Path.GetFileName(path)))]
        : [];
}
