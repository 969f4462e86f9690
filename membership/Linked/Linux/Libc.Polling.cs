using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Waiting for descriptors.
internal static unsafe partial class Libc
{
    public const short POLLIN = 1;
    public const short POLLERR = 8;
    public const short POLLHUP = 0x10;
    public const short POLLNVAL = 0x20;
    public const short POLLRDHUP = 0x2000;

    [LibraryImport(Library, SetLastError = true)]
    public static partial int poll(PollRequest* requests, nuint count, int timeoutMs);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int eventfd(uint initial, int flags);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int epoll_create1(int flags);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int epoll_ctl(SafeHandle poll, int operation, SafeHandle descriptor, byte* entry);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int epoll_wait(SafeHandle poll, byte* events, int maxEvents, int timeoutMs);

    /// <summary><c>struct pollfd</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct PollRequest
    {
        public int Descriptor;
        public short Events;
        public short Returned;
    }
}
