using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Executing programs and waiting for them. The posix_spawn functions return their errno.
internal static unsafe partial class Libc
{
    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int execv(string path, string?[] arguments);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int memfd_create(string name, uint flags);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int execve(
        ReadOnlySpan<byte> terminatedPath, ReadOnlySpan<nint> arguments, ReadOnlySpan<nint> variables);

    [LibraryImport(Library)]
    public static partial int posix_spawnp(
        out int id, ReadOnlySpan<byte> file, void* actions, void* attributes, ReadOnlySpan<nint> argv, ReadOnlySpan<nint> envp);

    [LibraryImport(Library)]
    public static partial int posix_spawnattr_init(void* attributes);

    [LibraryImport(Library)]
    public static partial int posix_spawnattr_setflags(void* attributes, short flags);

    [LibraryImport(Library)]
    public static partial int posix_spawnattr_setpgroup(void* attributes, int group);

    [LibraryImport(Library)]
    public static partial int posix_spawnattr_setsigdefault(void* attributes, ReadOnlySpan<ulong> signals);

    [LibraryImport(Library)]
    public static partial int posix_spawnattr_setsigmask(void* attributes, ReadOnlySpan<ulong> signals);

    [LibraryImport(Library)]
    public static partial int waitid(int kind, int id, int* information, int options);

    [LibraryImport(Library)]
    public static partial int waitpid(int process, out int status, int options);
}
