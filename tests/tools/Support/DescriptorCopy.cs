using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Tests.Support;

/// <summary>
/// A second descriptor of the same open file or socket, which a child process has of everything between fork(2) and execve(2): for as long, closing the
/// first one does not close what it stands for.
/// </summary>
public static partial class DescriptorCopy
{
    /// <summary>dup(2).</summary>
    public static SafeFileHandle Of(SafeHandle original)
    {
        int copy = Duplicate(original);
        return copy >= 0
            ? new SafeFileHandle(copy, ownsHandle: true)
            : throw new IOException($"dup: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "dup", SetLastError = true)]
    private static partial int Duplicate(SafeHandle descriptor);
}
