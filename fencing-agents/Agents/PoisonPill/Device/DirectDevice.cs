using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Fencing.PoisonPill;

/// <summary>
/// A block device, opened so that reads and writes go past this machine's cache (O_DIRECT): what another node wrote must be seen. A file, for tests and for file systems that do not
/// know O_DIRECT, goes through the cache, which all processes of one machine share.
/// </summary>
internal sealed unsafe class DirectDevice : IBlockDevice
{
    private readonly SafeFileHandle _file;
    private readonly Lock _gate = new();
    private byte* _buffer;
    private nuint _capacity;

    private DirectDevice(string path, SafeFileHandle file, long bytes)
    {
        Path = path;
        _file = file;
        Blocks = bytes / DiskLayout.BlockBytes;
    }

    public string Path { get; }

    public long Blocks { get; }

    /// <summary>Opens a device.</summary>
    /// <exception cref="IOException">It can't be opened, or only through the cache although it is no file.</exception>
    public static DirectDevice Open(string path, bool writable = true)
    {
        var access = (writable ? Libc.O_RDWR | Libc.O_DSYNC : Libc.O_RDONLY) | Libc.O_CLOEXEC;
        var descriptor = Libc.open(path, access | Libc.O_DIRECT);
        if (descriptor < 0 && Marshal.GetLastPInvokeError() == Libc.EINVAL)
        {
            if (IsDevice(path))
            {
                throw new IOException($"{path} can't be read with direct I/O (O_DIRECT), so what other nodes write would not be seen; use another device");
            }

            descriptor = Libc.open(path, access);
        }

        if (descriptor < 0)
        {
            throw new IOException($"{path} can't be opened: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        var bytes = Libc.lseek(file, 0, Libc.SEEK_END);
        if (bytes < 0)
        {
            file.Dispose();
            throw new IOException($"{path} has no size; name a block device or a file");
        }

        return new DirectDevice(path, file, bytes);
    }

    private static bool IsDevice(string path)
    {
        var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? System.IO.Path.GetFullPath(path);
        return target.StartsWith("/dev/", StringComparison.Ordinal) && !target.StartsWith("/dev/shm/", StringComparison.Ordinal);
    }

    public void Read(long block, Span<byte> target)
    {
        lock (_gate)
        {
            var buffer = Buffer(target.Length);
            Whole("read", target.Length, block, (at, left, offset) => Libc.pread(_file, buffer + at, (nuint)left, offset));
            new ReadOnlySpan<byte>(buffer, target.Length).CopyTo(target);
        }
    }

    public void Write(long block, ReadOnlySpan<byte> source)
    {
        lock (_gate)
        {
            var buffer = Buffer(source.Length);
            source.CopyTo(new Span<byte>(buffer, source.Length));
            Whole("written", source.Length, block, (at, left, offset) => Libc.pwrite(_file, buffer + at, (nuint)left, offset));
        }
    }

    public void Dispose()
    {
        // A read that hangs keeps the buffer: then it is left to the end of the process.
        _file.Dispose();
        if (_gate.TryEnter())
        {
            NativeMemory.AlignedFree(_buffer);
            _buffer = null;
            _capacity = 0;
            _gate.Exit();
        }
    }

    private void Whole(string what, int bytes, long block, Func<int, int, long, nint> call)
    {
        for (var done = 0; done < bytes;)
        {
            var moved = call(done, bytes - done, (block * DiskLayout.BlockBytes) + done);
            if (moved > 0)
            {
                done += (int)moved;
            }
            else if (moved == 0)
            {
                throw new IOException($"block {block} of {Path} can't be {what}: the device ends before it");
            }
            else if (Marshal.GetLastPInvokeError() != Libc.EINTR)
            {
                throw new IOException($"block {block} of {Path} can't be {what}: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
    }

    private byte* Buffer(int bytes)
    {
        ObjectDisposedException.ThrowIf(_file.IsClosed, this);
        if (_capacity < (nuint)bytes)
        {
            NativeMemory.AlignedFree(_buffer);
            _buffer = (byte*)NativeMemory.AlignedAlloc((nuint)bytes, DiskLayout.BlockBytes);
            _capacity = (nuint)bytes;
        }

        return _buffer;
    }
}
