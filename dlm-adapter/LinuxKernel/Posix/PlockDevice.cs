using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>The real /dev/dlm_plock. Its reads and writes never block.</summary>
internal sealed unsafe partial class PlockDevice(string path) : IPlockDevice, IDisposable
{
    private const short Readable = 1;
    private const int TryAgain = 11;

    private readonly SafeFileHandle _file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);

    public bool Wait(int timeoutMs)
    {
        PollRequest request = new((int)_file.DangerousGetHandle(), Readable, Happened: 0);
        return Poll(&request, 1, timeoutMs) > 0;
    }

    public bool TryRead(ref PlockRecord place)
    {
        fixed (PlockRecord* target = &place)
        {
            nint bytes = Read(_file, target, PlockRecord.Size);
            return bytes < 0 && Marshal.GetLastPInvokeError() != TryAgain ? throw Failure("read") : bytes == PlockRecord.Size;
        }
    }

    // The device takes one record a write. For writev(2) the kernel makes one of each segment, and heeds no signal in between.
    public void Write(ReadOnlySpan<PlockRecord> answers)
    {
        Segment* segments = stackalloc Segment[answers.Length];
        fixed (PlockRecord* first = answers)
        {
            for (int place = 0; place < answers.Length; place++)
            {
                segments[place] = new Segment((nint)(first + place), PlockRecord.Size);
            }

            if (WriteSegments(_file, segments, answers.Length) != answers.Length * PlockRecord.Size)
            {
                throw Failure("write to");
            }
        }
    }

    public void Dispose() => _file.Dispose();

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(PollRequest* requests, nuint count, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(SafeFileHandle file, void* target, nint bytes);

    [LibraryImport("libc", EntryPoint = "writev", SetLastError = true)]
    private static partial nint WriteSegments(SafeFileHandle file, Segment* segments, int count);

    private IOException Failure(string action) => new($"can't {action} {path}: {Marshal.GetLastPInvokeErrorMessage()}");

    private readonly record struct PollRequest(int Descriptor, short Wanted, short Happened);

    private readonly record struct Segment(nint Address, nint Bytes);
}
