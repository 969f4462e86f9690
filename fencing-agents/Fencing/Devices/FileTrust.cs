using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Fencing;

/// <summary>Whether nobody but root and the daemon's own user decides what a file is. The daemon runs it with its own rights.</summary>
public static class FileTrust
{
    /// <summary>Why a file or folder is not trusted; null when it is. Links are followed.</summary>
    public static string? Complaint(string path) => Complaint(path, isAbove: false);

    /// <summary>The same, and of each folder above it: whoever may write one of them can put another file in its place.</summary>
    /// <param name="path">An absolute path.</param>
    public static string? ComplaintOfWay(string path)
    {
        string? complaint = Complaint(path);
        for (string? folder = Path.GetDirectoryName(Path.GetFullPath(path)); complaint is null && folder is not null; folder = Path.GetDirectoryName(folder))
        {
            complaint = Complaint(folder, isAbove: true);
        }

        return complaint;
    }

    private static string? Complaint(string path, bool isAbove)
    {
        if (Libc.statx(Libc.AT_FDCWD, path, 0, Libc.STATX_BASIC_STATS, out Libc.FileStatus status) != 0)
        {
            return $"{path} can't be checked: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}";
        }

        uint owner = status.Owner;
        uint self = Libc.geteuid();
        if (owner != 0 && owner != self)
        {
            return $"{path} belongs to user {owner}, who could run any code with the daemon's rights: chown it to root or to user {self}";
        }

        // In a sticky folder, only its owner may replace a file.
        return (status.Mode & Libc.S_IWOTH) != 0 && !(isAbove && (status.Mode & Libc.S_ISVTX) != 0)
            ? $"{path} is world-writable, so any user could run code with the daemon's rights: chmod o-w {path}"
            : null;
    }
}
