using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Cluster.Benchmarks.Scale.FanOut;

/// <summary>
/// Waits for many sockets at once by the kernel's own call (epoll(7)): thousands of readers in one thread, so that they cost as little as they can and what
/// is measured is the daemon.
/// </summary>
internal sealed unsafe partial class ReadySet : IDisposable
{
    private const int CloseOnExec = 0x80000;
    private const int Add = 1;
    private const uint Readable = 1;
    private const int DontWait = 0x40;

    // struct epoll_event is packed on x86-64 and nowhere else.
    private static readonly int s_dataAt = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private static readonly int s_eventBytes = s_dataAt + 8;

    private readonly int _epoll = Create(CloseOnExec);
    private readonly byte[] _ready;

    /// <summary>Makes an empty one.</summary>
    /// <param name="atOnce">How many are told at once.</param>
    public ReadySet(int atOnce) => _ready = new byte[atOnce * s_eventBytes];

    /// <summary>Watches a socket from now on; a number of the caller's stands for it.</summary>
    public void Watch(Socket socket, int number)
    {
        byte* wanted = stackalloc byte[s_eventBytes];
        *(uint*)wanted = Readable;
        *(long*)(wanted + s_dataAt) = number;
        if (Control(_epoll, Add, (int)socket.Handle, wanted) != 0)
        {
            throw new IOException($"epoll_ctl: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>Waits until something is there to be read.</summary>
    /// <returns>How many sockets have something, at most as many as are told at once; 0 when the time was over.</returns>
    public int Wait(int timeoutMs)
    {
        fixed (byte* ready = _ready)
        {
            return Math.Max(0, Wait(_epoll, ready, _ready.Length / s_eventBytes, timeoutMs));
        }
    }

    /// <summary>The number of one of those that have something.</summary>
    public int Number(int index) => (int)BinaryPrimitives.ReadInt64LittleEndian(_ready.AsSpan((index * s_eventBytes) + s_dataAt));

    /// <summary>Reads what is there.</summary>
    /// <returns>How many bytes; 0 when the other end has closed, below 0 when nothing is there.</returns>
    public static int Receive(Socket socket, Span<byte> buffer)
    {
        fixed (byte* bytes = buffer)
        {
            return (int)Receive((int)socket.Handle, bytes, (nuint)buffer.Length, DontWait);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _ = Close(_epoll);

    [LibraryImport("libc", EntryPoint = "epoll_create1")]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(int epoll, int operation, int descriptor, byte* wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait")]
    private static partial int Wait(int epoll, byte* ready, int most, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "recv")]
    private static partial nint Receive(int socket, byte* buffer, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
