using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Linux.Tests;

public sealed unsafe class LibcTests
{
    [Fact]
    public void A_call_on_a_handle_keeps_its_errno_and_does_not_keep_the_handle_open()
    {
        const uint BytesToRead = 0x541B; // FIONREAD
        int* ends = stackalloc int[2];
        Libc.Check(Libc.pipe2(ends, Libc.O_NONBLOCK | Libc.O_CLOEXEC));
        using SafeFileHandle reader = new(ends[0], ownsHandle: true), writer = new(ends[1], ownsHandle: true);
        int value = 0;

        Assert.Equal((-1, Libc.EAGAIN), ((int)Libc.read(reader, &value, 1), Marshal.GetLastPInvokeError()));
        Assert.Equal(3, (int)Libc.write(writer, &value, 3));
        Assert.Equal(0, Libc.ioctl(reader, BytesToRead, &value));
        Assert.Equal(3, value);

        reader.Dispose();
        Assert.True(reader.IsClosed);
        Assert.Throws<ObjectDisposedException>(() => Libc.read(reader, null, 0));
    }

    [Fact]
    public void A_status_has_the_type_and_numbers_of_a_device()
    {
        Libc.Check(Libc.statx(Libc.AT_FDCWD, "/dev/null", 0, Libc.STATX_BASIC_STATS, out Libc.FileStatus status));

        Assert.Equal((Libc.S_IFCHR, 1u, 3u), (status.Mode & Libc.S_IFMT, status.DeviceMajor, status.DeviceMinor));
    }
}
