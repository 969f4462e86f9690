using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// Counts the open file descriptors of this process (proc(5)). The framework's own listing looks every entry up twice, to learn whether it leads to a folder: with a thousand
/// connections that took longer than all the rest of a scrape.
/// </summary>
internal static class OpenFiles
{
    private const string Folder = "/proc/self/fd";
    private const int SelfAndParent = 2;

    /// <exception cref="IOException">They can't be listed.</exception>
    public static int Count() => Told() is > 0 and int count ? count : Listed();

    /// <summary>Since Linux 6.2 the folder's size is their number; before, it is 0.</summary>
    private static int Told() =>
        Libc.statx(0, Folder, 0, Libc.STATX_SIZE, out Libc.FileStatus status) == 0 ? (int)status.Size : 0;

    /// <summary>Counts them one by one.</summary>
    internal static int Listed()
    {
        nint folder = Libc.opendir(Folder);
        if (folder == 0)
        {
            throw new IOException($"{Folder} can't be listed: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        try
        {
            int entries = 0;
            while (Libc.readdir(folder) != 0)
            {
                entries++;
            }

            return entries - SelfAndParent;
        }
        finally
        {
            _ = Libc.closedir(folder);
        }
    }
}
