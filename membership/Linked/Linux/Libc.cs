using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Cluster.Linux;

/// <summary>
/// The C library under the names of its manual pages, with the numbers and layouts of Linux on x86-64 and arm64. No call is
/// repeated after <see cref="EINTR"/>: the caller decides. A project links this file and the parts that it uses.
/// </summary>
/// <remarks>It has no static fields, because each assembly has its own copy, and a hot call must need no initializer.</remarks>
[Microsoft.CodeAnalysis.Embedded]
internal static partial class Libc
{
    public const int EPERM = 1;
    public const int ENOENT = 2;
    public const int ESRCH = 3;
    public const int EINTR = 4;
    public const int EIO = 5;
    public const int ENOEXEC = 8;
    public const int EAGAIN = 11;
    public const int EACCES = 13;
    public const int EBUSY = 16;
    public const int EEXIST = 17;
    public const int ENODEV = 19;
    public const int ENOTDIR = 20;
    public const int EINVAL = 22;
    public const int ENOSPC = 28;
    public const int ERANGE = 34;
    public const int EDQUOT = 122;

    private const string Library = "libc";

    /// <exception cref="Win32Exception">The call has failed.</exception>
    public static void Check(int result)
    {
        if (result < 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }
    }
}
