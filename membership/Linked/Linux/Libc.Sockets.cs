using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Sockets. Those of .NET lack netlink, allocate, and have another thread wait.
internal static unsafe partial class Libc
{
    public const int MSG_DONTWAIT = 0x40;
    public const int MSG_PEEK = 2;
    public const int MSG_NOSIGNAL = 0x4000;
    public const nuint SIOCGSTAMPNS = 0x8907;

    public static nint recv(SafeHandle socket, byte* buffer, nuint length, int flags)
    {
        using var held = new HeldDescriptor(socket);
        return recv(held.Number, buffer, length, flags);
    }

    [LibraryImport(Library, SetLastError = true)]
    public static partial int socket(int domain, int type, int protocol);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int setsockopt(int socket, int level, int option, int* value, int length);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int bind(int socket, void* address, int length);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint recv(int socket, byte* buffer, nuint length, int flags);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint recvfrom(int socket, byte* buffer, nuint length, int flags, void* sender, int* senderLength);

    [LibraryImport(Library, SetLastError = true)]
    public static partial nint sendto(SafeHandle socket, byte* buffer, nuint length, int flags, byte* address, uint addressBytes);
}
