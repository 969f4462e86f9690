using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>The real /dev/dlm_plock. Its reads and writes never block.</summary>
internal sealed unsafe class PlockDevice(string path) : IPlockDevice, IDisposable
{
    private readonly SafeFileHandle _file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);

    public bool Wait(int timeoutMs)
    {
        Libc.PollRequest request = new() { Descriptor = (int)_file.DangerousGetHandle(), Events = Libc.POLLIN };
        return Libc.poll(&request, 1, timeoutMs) > 0;
    }

    public bool TryRead(ref PlockRecord place)
    {
        fixed (PlockRecord* target = &place)
        {
            nint bytes = Libc.read(_file, target, PlockRecord.Size);
            return bytes < 0 && Marshal.GetLastPInvokeError() != Libc.EAGAIN ? throw Failure("read") : bytes == PlockRecord.Size;
        }
    }

    // The device takes one record a write. For writev(2) the kernel makes one of each segment, and heeds no signal in between.
    public void Write(ReadOnlySpan<PlockRecord> answers)
    {
        Libc.IoVector* segments = stackalloc Libc.IoVector[answers.Length];
        fixed (PlockRecord* first = answers)
        {
            for (int place = 0; place < answers.Length; place++)
            {
                segments[place] = new Libc.IoVector((nint)(first + place), PlockRecord.Size);
            }

            if (Libc.writev(_file, segments, answers.Length) != answers.Length * PlockRecord.Size)
            {
                throw Failure("write to");
            }
        }
    }

    public void Dispose() => _file.Dispose();

    private IOException Failure(string action) => new($"can't {action} {path}: {Marshal.GetLastPInvokeErrorMessage()}");
}
