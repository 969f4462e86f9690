using System.Runtime.InteropServices;
using System.Text;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>
/// System calls that .NET lacks or changes. A path has one character for each byte, because a lock space must be answered
/// whatever the encoding of its name.
/// </summary>
internal static unsafe class KernelCalls
{
    /// <summary>One write(2), as sysfs and configfs demand. Returns 0 or the errno.</summary>
    public static int Write(string path, ReadOnlySpan<byte> content)
    {
        int descriptor = Libc.open(Bytes(path), Libc.O_WRONLY | Libc.O_CLOEXEC, mode: 0);
        if (descriptor < 0)
        {
            return Marshal.GetLastPInvokeError();
        }

        using SafeFileHandle file = new(descriptor, ownsHandle: true);
        fixed (byte* bytes = &MemoryMarshal.GetReference(content))
        {
            return Libc.write(descriptor, bytes, (nuint)content.Length) < 0 ? Marshal.GetLastPInvokeError() : 0;
        }
    }

    /// <inheritdoc cref="Write(string, ReadOnlySpan{byte})"/>
    public static int Write(string path, string text) => Write(path, Encoding.Latin1.GetBytes(text));

    /// <summary>Returns 0 or the errno.</summary>
    public static int MakeFolder(string path) => Libc.mkdir(Bytes(path), 0b111_101_101) < 0 ? Marshal.GetLastPInvokeError() : 0;

    /// <summary>Returns 0 or the errno.</summary>
    public static int RemoveFolder(string path) => Libc.rmdir(Bytes(path)) < 0 ? Marshal.GetLastPInvokeError() : 0;

    /// <summary>Swaps two files atomically. Returns 0 or the errno. These paths are ordinary text.</summary>
    public static int Exchange(string one, string other) =>
        Libc.renameat2(Libc.AT_FDCWD, one, Libc.AT_FDCWD, other, Libc.RENAME_EXCHANGE) < 0 ? Marshal.GetLastPInvokeError() : 0;

    public static SafeFileHandle OpenDevice(string path) =>
        Libc.open(Bytes(path), Libc.O_RDONLY | Libc.O_CLOEXEC, mode: 0) is >= 0 and int descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw Failure($"open {path}", Marshal.GetLastPInvokeError());

    public static IOException Failure(string what, int errno) => new($"can't {what}: {Marshal.GetPInvokeErrorMessage(errno)}");

    private static byte[] Bytes(string path) => Encoding.Latin1.GetBytes(path + '\0');
}
