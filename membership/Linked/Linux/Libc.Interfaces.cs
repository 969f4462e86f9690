using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Network interfaces and their addresses.
internal static partial class Libc
{
    public const uint IFF_UP = 1;
    public const uint IFF_LOOPBACK = 8;
    public const uint IFF_RUNNING = 0x40;
    public const uint IFF_NOARP = 0x80;
    public const uint IFF_LOWER_UP = 0x10000;

    [LibraryImport(Library, SetLastError = true)]
    public static partial int getifaddrs(out nint first);

    [LibraryImport(Library)]
    public static partial void freeifaddrs(nint first);

    /// <summary>The beginning of <c>struct ifaddrs</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct InterfaceAddress
    {
        public nint Next;
        public nint Name;
        public uint Flags;
        public nint Address;
        public nint Netmask;
    }
}
