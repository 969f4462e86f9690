using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Linux;

/// <summary>What a power cut leaves of a replaced file. A crash of the process always leaves the old or the new one.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal enum Durability
{
    /// <summary>Anything. For files that mean nothing after a reboot.</summary>
    Unsynced,

    /// <summary>The old or the new file, whole.</summary>
    ContentSynced,

    /// <summary>The new file, once the call has returned.</summary>
    ContentAndNameSynced,
}

/// <summary>Replaces a file by renaming a draft, so that no reader sees a part. It gets the draft's mode and owner.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class AtomicFile
{
    public static string DraftOf(string path) => path + ".new";

    public static void Write(string path, string text, Durability durability) =>
        Write(path, Encoding.UTF8.GetBytes(text), durability);

    public static void Write(string path, byte[] content, Durability durability, string? draft = null)
    {
        draft ??= DraftOf(path);
        if (durability == Durability.Unsynced)
        {
            File.WriteAllBytes(draft, content);
        }
        else
        {
            using var file = new FileStream(draft, FileMode.Create, FileAccess.Write, FileShare.None);
            file.Write(content);
            file.Flush(flushToDisk: true);
        }

        Commit(draft, path, durability);
    }

    /// <summary>Renames a draft that the caller has written, and has synced if the durability includes the content.</summary>
    public static void Commit(string draft, string path, Durability durability)
    {
        File.Move(draft, path, overwrite: true);
        if (durability == Durability.ContentAndNameSynced)
        {
            SyncFolder(Path.GetDirectoryName(path)!);
        }
    }

    /// <summary>Returns when the names in a folder are on disk.</summary>
    /// <exception cref="IOException">They can't be synced.</exception>
    public static void SyncFolder(string path)
    {
        int descriptor = Libc.open(path, Libc.O_RDONLY | Libc.O_CLOEXEC);
        using SafeFileHandle folder = descriptor >= 0 ? new(descriptor, ownsHandle: true) : throw Failure("open", path);
        if (Libc.fsync(folder) != 0)
        {
            throw Failure("fsync", path);
        }
    }

    private static IOException Failure(string call, string path) =>
        new($"{call} of {path}: {Marshal.GetLastPInvokeErrorMessage()}");
}
