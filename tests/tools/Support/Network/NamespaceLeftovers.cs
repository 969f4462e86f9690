namespace Cluster.Tests.Support.Network;

/// <summary>What test runs that died left behind: namespaces, what runs in them, and their folders.</summary>
public static class NamespaceLeftovers
{
    private static readonly Lock s_gate = new();

    /// <summary>Makes a folder that goes the same way when this process dies without removing it.</summary>
    public static string MakeFolder() => Directory.CreateTempSubdirectory($"{NetworkNamespace.Prefix}-{OwnerProcess.Own}-").FullName;

    /// <summary>Removes all of it. What living processes hold is not touched.</summary>
    /// <returns>The names of what was removed.</returns>
    public static IReadOnlyList<string> Remove()
    {
        List<string> removed = [];
        lock (s_gate)
        {
            removed.AddRange(Entries(NetworkNamespace.Folder).Where(path => TryRemove(path, each => NetworkNamespace.Remove(Path.GetFileName(each)))));
            removed.AddRange(Entries(Path.GetTempPath()).Where(path => TryRemove(path, each => Directory.Delete(each, recursive: true))));
        }

        return [.. removed.Select(path => Path.GetFileName(path))];
    }

    /// <summary>Another test process may look for leftovers at the same time: what that one removed is gone all the same.</summary>
    private static bool TryRemove(string path, Action<string> remove)
    {
        try
        {
            remove(path);
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or IOException && !Path.Exists(path))
        {
            return false;
        }
    }

    private static IReadOnlyList<string> Entries(string folder) => Directory.Exists(folder)
        ? [.. Directory.EnumerateFileSystemEntries(folder, $"{NetworkNamespace.Prefix}-*").Where(path => !OwnerProcess.MayLive(Path.GetFileName(path)))]
        : [];
}
