using System.Runtime.InteropServices;
using System.Text;

namespace Cluster.Linux;

// Open files. Linux passes the variadic arguments of open, fcntl and ioctl like fixed ones, on both architectures.
internal static unsafe partial class Libc
{
    public const int O_RDONLY = 0;
    public const int O_WRONLY = 1;
    public const int O_RDWR = 2;
    public const int O_CREAT = 0x40;
    public const int O_EXCL = 0x80;
    public const int O_NOCTTY = 0x100;
    public const int O_NONBLOCK = 0x800;
    public const int O_DSYNC = 0x1000;
    public const int O_PATH = 0x200000;
    public const int O_CLOEXEC = 0x80000;
    public const int F_GETFD = 1;
    public const int F_SETFD = 2;
    public const int F_SETFL = 4;
    public const int F_DUPFD_CLOEXEC = 1030;
    public const int FD_CLOEXEC = 1;
    public const int LOCK_EX = 2;
    public const int LOCK_NB = 4;
    public const int LOCK_UN = 8;
    public const int SEEK_END = 2;

    public static int O_DIRECT =>
        RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm ? 0x10000 : 0x4000;

    public static int open(string path, int flags, int mode = 0) => open(Encoding.UTF8.GetBytes(path + '\0'), flags, mode);

    public static nint read(SafeHandle file, void* target, nuint bytes)
    {
        using var held = new HeldDescriptor(file);
        return read(held.Number, target, bytes);
    }

    public static nint write(SafeHandle file, void* source, nuint bytes)
    {
        using var held = new HeldDescriptor(file);
        return write(held.Number, source, bytes);
    }

    public static int ioctl(SafeHandle file, nuint request, void* argument)
    {
        using var held = new HeldDescriptor(file);
        return ioctl(held.Number, request, argument);
    }

    [LibraryImport(Library, SetLastError = true)]
    public static partial int open(ReadOnlySpan<byte> terminatedPath, int flags, int mode);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int close(int descriptor);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint read(int descriptor, void* target, nuint bytes);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint write(int descriptor, void* source, nuint bytes);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int ioctl(int descriptor, nuint request, void* argument);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int fcntl(int descriptor, int command, int argument);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int dup2(int descriptor, int replaced);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int pipe2(int* ends, int flags);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint pread(SafeHandle file, byte* target, nuint bytes, long offset);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint pwrite(SafeHandle file, byte* source, nuint bytes, long offset);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint writev(SafeHandle file, IoVector* segments, int count);

    [LibraryImport(Library, SetLastError = true)]
    public static partial long lseek(SafeHandle file, long offset, int whence);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int fsync(SafeHandle file);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int fdatasync(SafeHandle file);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int flock(SafeHandle file, int operation);

    public readonly record struct IoVector(nint Address, nint Bytes);

    /// <summary>Keeps a handle open during a call, so that its number is not reused. Releasing it preserves the errno.</summary>
    private readonly ref struct HeldDescriptor
    {
        private readonly SafeHandle _file;

        public HeldDescriptor(SafeHandle file)
        {
            bool isHeld = false;
            file.DangerousAddRef(ref isHeld); // It throws if the handle is closed.
            _file = file;
        }

        public int Number => (int)_file.DangerousGetHandle();

        public void Dispose() => _file.DangerousRelease();
    }
}
