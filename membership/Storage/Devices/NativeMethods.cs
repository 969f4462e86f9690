using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Storage.Devices;

/// <summary>System calls that the framework has no honest equivalent of: its own flush swallows some errors.</summary>
internal static class NativeMethods
{
    private const int OwnerOnly = 0x180;
    private const int HugePage = 14;
    private const int Collapse = 25;

    /// <summary>fdatasync(2). Never repeated after an error.</summary>
    public static void SyncData(SafeFileHandle file, string path)
    {
        if (Libc.fdatasync(file) != 0)
        {
            throw Failure("fdatasync", path);
        }
    }

    /// <summary>fsync(2) of a directory.</summary>
    public static void SyncDirectory(string path)
    {
        using SafeFileHandle directory = Open(path, Libc.O_RDONLY);
        if (Libc.fsync(directory) != 0)
        {
            throw Failure("fsync", path);
        }
    }

    /// <summary>
    /// open(2) of a lock file, made when missing. The framework's own open would take a shared lock at once, and report a held
    /// one as
    /// some sharing violation.
    /// </summary>
    public static SafeFileHandle OpenLockFile(string path) => Open(path, Libc.O_RDWR | Libc.O_CREAT);

    /// <summary>open(2) for reading only. The framework's own open would take a shared lock, in the way of a program that starts.</summary>
    public static SafeFileHandle OpenForReading(string path) => Open(path, Libc.O_RDONLY);

    /// <summary>flock(2), exclusive, without waiting; false when another open file has it.</summary>
    public static bool TryLock(SafeFileHandle file, string path)
    {
        if (Libc.flock(file, Libc.LOCK_EX | Libc.LOCK_NB) == 0)
        {
            return true;
        }

        return Marshal.GetLastPInvokeError() == Libc.EAGAIN ? false : throw Failure("flock", path);
    }

    /// <summary>
    /// flock(2), gives the lock back. Closing alone does so only when no copy of the descriptor is left, and a child process that is just
    /// being started holds one until it executes its program.
    /// </summary>
    public static void Unlock(SafeFileHandle file) => _ = Libc.flock(file, Libc.LOCK_UN);

    /// <summary>madvise(2), MADV_HUGEPAGE for what is not touched yet. A wish that nothing depends on, so whether it is granted is not asked.</summary>
    public static void PreferHugePages(nuint from, nuint bytes) => _ = Libc.madvise(from, bytes, HugePage);

    /// <summary>madvise(2), MADV_COLLAPSE for what is touched already (Linux 6.1; refused before). A wish too.</summary>
    public static void MakeHugePages(nuint from, nuint bytes) => _ = Libc.madvise(from, bytes, Collapse);

    private static SafeFileHandle Open(string path, int flags)
    {
        int descriptor = Libc.open(path, flags | Libc.O_CLOEXEC, OwnerOnly);
        if (descriptor >= 0)
        {
            return new SafeFileHandle(descriptor, ownsHandle: true);
        }

        throw Marshal.GetLastPInvokeError() switch
        {
            Libc.ENOENT => new FileNotFoundException($"there is no {path}", path),
            Libc.EACCES => new UnauthorizedAccessException($"{path} may not be opened by this user"),
            _ => Failure("open", path),
        };
    }

    /// <summary>True for the error numbers ENOSPC and EDQUOT, which the framework's exceptions carry as their HResult.</summary>
    public static bool IsDiskFull(int error) => error is Libc.ENOSPC or Libc.EDQUOT;

    /// <summary>True for the error number EIO.</summary>
    public static bool IsReadError(int error) => error == Libc.EIO;

    private static IOException Failure(string call, string path)
    {
        int error = Marshal.GetLastPInvokeError();
        return IsDiskFull(error)
            ? new DiskFullException(Path.GetDirectoryName(path) ?? path, $"{call} of {Path.GetFileName(path)}", 0)
            : new IOException($"{call} of {path}: {Marshal.GetPInvokeErrorMessage(error)} (errno {error})", error);
    }
}
