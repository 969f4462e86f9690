using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Mounts and their namespaces.
internal static partial class Libc
{
    public const int CLONE_FS = 0x200;
    public const int CLONE_NEWNS = 0x20000;
    public const int MNT_FORCE = 1;
    public const int MNT_DETACH = 2;
    public const int UMOUNT_NOFOLLOW = 8;
    public const uint MS_RDONLY = 1;
    public const uint MS_REC = 0x4000;
    public const uint MS_PRIVATE = 0x40000;

    [LibraryImport(Library)]
    public static partial int unshare(int flags);

    [LibraryImport(Library)]
    public static partial int setns(SafeHandle space, int kind);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int openat(SafeHandle folder, string path, int flags, int mode);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int mount(string? source, string target, string? type, nuint flags, string? options);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int umount2(string target, int flags);
}
