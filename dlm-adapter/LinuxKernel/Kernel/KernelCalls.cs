using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>
/// System calls that .NET lacks or changes. A path has one character for each byte, because a lock space must be answered
/// whatever the encoding of its name.
/// </summary>
internal static unsafe partial class Libc
{
    public const int NoEntry = 2;
    public const int Interrupted = 4;
    public const int Exists = 17;
    public const int NoDevice = 19;
    public const int Invalid = 22;

    private const int ReadOnly = 0;
    private const int WriteOnly = 1;
    private const int CloseOnExec = 0x80000;
    private const int CurrentFolder = -100;
    private const uint RenameExchange = 2;

    /// <summary>One write(2), as sysfs and configfs demand. Returns 0 or the errno.</summary>
    public static int Write(string path, ReadOnlySpan<byte> content)
    {
        int descriptor = Open(Bytes(path), WriteOnly | CloseOnExec, 0);
        if (descriptor < 0)
        {
            return Marshal.GetLastPInvokeError();
        }

        using SafeFileHandle file = new(descriptor, ownsHandle: true);
        return Write(descriptor, content, (nuint)content.Length) < 0 ? Marshal.GetLastPInvokeError() : 0;
    }

    /// <inheritdoc cref="Write(string, ReadOnlySpan{byte})"/>
    public static int Write(string path, string text) => Write(path, Encoding.Latin1.GetBytes(text));

    /// <summary>Returns 0 or the errno.</summary>
    public static int MakeFolder(string path) => MakeFolder(Bytes(path), 0b111_101_101) < 0 ? Marshal.GetLastPInvokeError() : 0;

    /// <summary>Returns 0 or the errno.</summary>
    public static int RemoveFolder(string path) => RemoveFolder(Bytes(path)) < 0 ? Marshal.GetLastPInvokeError() : 0;

    /// <summary>Swaps two files atomically. Returns 0 or the errno. These paths are ordinary text.</summary>
    public static int Exchange(string one, string other) =>
        Rename(CurrentFolder, one, CurrentFolder, other, RenameExchange) < 0 ? Marshal.GetLastPInvokeError() : 0;

    public static SafeFileHandle OpenDevice(string path) =>
        Open(Bytes(path), ReadOnly | CloseOnExec, 0) is >= 0 and int descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw Failure($"open {path}", Marshal.GetLastPInvokeError());

    public static IOException Failure(string what, int errno) => new($"can't {what}: {Marshal.GetPInvokeErrorMessage(errno)}");

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    public static partial int Socket(int domain, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "setsockopt", SetLastError = true)]
    public static partial int SetSocketOption(int socket, int level, int option, int* value, int length);

    [LibraryImport("libc", EntryPoint = "bind", SetLastError = true)]
    public static partial int Bind(int socket, void* address, int length);

    [LibraryImport("libc", EntryPoint = "recvfrom", SetLastError = true)]
    public static partial nint Receive(int socket, byte* buffer, nuint length, int flags, void* sender, int* senderLength);

    private static byte[] Bytes(string path) => Encoding.Latin1.GetBytes(path + '\0');

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true)]
    private static partial int Open(byte[] path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> content, nuint length);

    [LibraryImport("libc", EntryPoint = "mkdir", SetLastError = true)]
    private static partial int MakeFolder(byte[] path, int mode);

    [LibraryImport("libc", EntryPoint = "renameat2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Rename(int fromFolder, string from, int toFolder, string to, uint flags);

    [LibraryImport("libc", EntryPoint = "rmdir", SetLastError = true)]
    private static partial int RemoveFolder(byte[] path);
}
