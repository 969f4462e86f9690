using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Users and groups. The lookups return their errno.
internal static unsafe partial class Libc
{
    [LibraryImport(Library)]
    public static partial uint geteuid();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int getgrnam_r(string name, NameEntry* entry, byte* buffer, nuint bytes, out nint found);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int getpwnam_r(string name, NameEntry* entry, byte* buffer, nuint bytes, out nint found);

    [LibraryImport(Library)]
    public static partial int getpwuid_r(uint user, NameEntry* entry, byte* buffer, nuint bytes, out nint found);

    /// <summary>How both <c>struct group</c> and <c>struct passwd</c> begin, with room for the rest of either.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 64)]
    public struct NameEntry
    {
        public nint Name;
        public nint Password;
        public uint Id;
    }
}
