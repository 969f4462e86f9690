using System.Globalization;
using System.Text;
using Cluster.Linux;
using Cluster.Storage.Devices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Storage;

/// <summary>
/// Finds out who has a log open without touching its lock: to try the lock, even for a moment, could make a daemon that starts at
/// that moment refuse. The holder wrote its number into the lock file; proc(5) /proc/locks tells whether that process still
/// holds the lock on that file. After a reboot the number may be that of any program, with locks of its own.
/// </summary>
internal static class LockHolder
{
    /// <summary>The process that holds the folder's lock; null when none is seen (one in another container is not).</summary>
    public static int? Of(string directory)
    {
        try
        {
            string path = Path.Combine(directory, DirectoryDevice.LockName);
            using SafeFileHandle file = NativeMethods.OpenForReading(path);
            byte[] text = new byte[16];
            int read = RandomAccess.Read(file, text, 0);
            return int.TryParse(Encoding.ASCII.GetString(text, 0, read), CultureInfo.InvariantCulture, out int process)
                && Libc.statx(Libc.AT_FDCWD, path, 0, Libc.STATX_BASIC_STATS, out Libc.FileStatus status) == 0
                && HoldsLock(process, status.Inode)
                ? process
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool HoldsLock(int process, ulong inode)
    {
        // "1: FLOCK  ADVISORY  WRITE 4711 fe:00:1234 0 EOF". On Btrfs and overlays the device is not the one that statx reports.
        string file = string.Create(CultureInfo.InvariantCulture, $":{inode}");
        string number = process.ToString(CultureInfo.InvariantCulture);
        foreach (string line in File.ReadLines("/proc/locks"))
        {
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words is [_, "FLOCK", _, "WRITE", var owner, var locked, ..]
                && owner == number && locked.EndsWith(file, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
