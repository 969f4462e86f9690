using System.Runtime.InteropServices;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// Counts the open file descriptors of this process (proc(5)). The framework's own listing looks every entry up twice, to learn whether it leads to a folder: with a thousand
/// connections that took longer than all the rest of a scrape.
/// </summary>
internal static partial class OpenFiles
{
    private const string Folder = "/proc/self/fd";
    private const int SelfAndParent = 2;
    private const uint WantSize = 0x200; // STATX_SIZE

    /// <exception cref="IOException">They can't be listed.</exception>
    public static int Count() => Told() is > 0 and int count ? count : Listed();

    /// <summary>Since Linux 6.2 the folder's size is their number; before, it is 0.</summary>
    private static int Told() => Status(0, Folder, 0, WantSize, out FileStatus status) == 0 ? (int)status.Size : 0;

    /// <summary>Counts them one by one.</summary>
    internal static int Listed()
    {
        nint folder = Open(Folder);
        if (folder == 0)
        {
            throw new IOException($"{Folder} can't be listed: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        try
        {
            int entries = 0;
            while (Next(folder) != 0)
            {
                entries++;
            }

            return entries - SelfAndParent;
        }
        finally
        {
            _ = Close(folder);
        }
    }

    [LibraryImport("libc", EntryPoint = "opendir", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Open(string path);

    [LibraryImport("libc", EntryPoint = "readdir")]
    private static partial nint Next(nint folder);

    [LibraryImport("libc", EntryPoint = "closedir")]
    private static partial int Close(nint folder);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(int relativeTo, string path, int flags, uint wanted, out FileStatus status);

    /// <summary>struct statx of statx(2), which is the same on every architecture.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileStatus
    {
        [FieldOffset(40)]
        public ulong Size;
    }
}
