using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Cluster.Linux;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// One end of the two pipes between <see cref="LockFront"/> and <see cref="LockKeeper"/>: signals go to the keeper, and its
/// report comes back. They stay open until the process exits, which is how the keeper learns of the front's end.
/// </summary>
internal sealed unsafe class KeeperLink(int input, int output, int frontGroup, ulong frontStart)
{
    /// <summary>Marks a process as the keeper, and names its ends of the pipes.</summary>
    public const string Variable = "CLUSTER_LOCK_KEEPER";

    // PIPE_BUF: a write of that size is atomic, and fits into an empty pipe.
    private const int MaxMessage = 4096;

    /// <summary>The process group that the command is to join; 0 if the keeper is still in it.</summary>
    public int FrontGroup => frontGroup;

    /// <summary>When the front started; see <see cref="OwnProcess.StartTicks"/>.</summary>
    public ulong FrontStart => frontStart;

    /// <summary>Makes the front's end. <paramref name="start"/> runs the keeper with this <see cref="Variable"/>.</summary>
    /// <exception cref="Win32Exception">There are no descriptors left.</exception>
    public static (int Process, KeeperLink Link) Open(int group, Func<string, int> start)
    {
        int* signals = stackalloc int[2];
        int* report = stackalloc int[2];
        Libc.Check(Libc.pipe2(signals, Libc.O_CLOEXEC));
        Libc.Check(Libc.pipe2(report, Libc.O_CLOEXEC | Libc.O_NONBLOCK));
        Libc.Check(Libc.fcntl(signals[0], Libc.F_SETFD, 0));
        Libc.Check(Libc.fcntl(report[1], Libc.F_SETFD, 0));
        ulong started = OwnProcess.StartTicks();
        int process = start($"{signals[0]},{report[1]},{group},{started}");
        _ = Libc.close(signals[0]);
        _ = Libc.close(report[1]);
        return (process, new KeeperLink(report[0], signals[1], group, started));
    }

    /// <summary>The keeper's end, which the command does not inherit; null if this process is no keeper.</summary>
    public static KeeperLink? Inherit()
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { } text)
        {
            return null;
        }

        string[] parts = text.Split(',');
        int[] numbers = [.. parts[..3].Select(part => int.Parse(part, CultureInfo.InvariantCulture))];
        Libc.Check(Libc.fcntl(numbers[0], Libc.F_SETFD, Libc.FD_CLOEXEC));
        Libc.Check(Libc.fcntl(numbers[1], Libc.F_SETFD, Libc.FD_CLOEXEC));
        return new KeeperLink(numbers[0], numbers[1], numbers[2], ulong.Parse(parts[3], CultureInfo.InvariantCulture));
    }

    public void Send(Signal signal) => Write([(byte)signal.Number, signal.IsFromKeyboard ? (byte)1 : (byte)0]);

    /// <summary>The keeper's first message, before it requests the lock: its process id at lockd, or 0 without one.</summary>
    public void SendHolder(int process) => Write(BitConverter.GetBytes(process));

    /// <summary>After the keeper's end, and before its report; 0 if it had no session.</summary>
    public int ReceiveHolder() => Read(sizeof(int)) is { Length: sizeof(int) } bytes ? BitConverter.ToInt32(bytes) : 0;

    public void Send(KeeperReport report) =>
        Write([(byte)report.Code, report.MayLeaveOrphan ? (byte)1 : (byte)0, .. Encoding.UTF8.GetBytes(report.Complaint)]);

    /// <summary>Waits for a signal; null when the front has ended.</summary>
    public Signal? ReceiveSignal() => Read(2) is [byte number, byte isFromKeyboard] ? new(number, isFromKeyboard != 0) : null;

    /// <summary>After the keeper's end; null if it sent none.</summary>
    public KeeperReport? TryReceiveReport() => Read(MaxMessage) is [byte code, byte mayLeaveOrphan, .. byte[] text]
        ? new KeeperReport(code, Encoding.UTF8.GetString(text)) { MayLeaveOrphan = mayLeaveOrphan != 0 }
        : null;

    // A failure means that the other process has ended, which each side finds out by itself.
    private void Write(ReadOnlySpan<byte> message)
    {
        fixed (byte* bytes = message)
        {
            _ = Libc.write(output, bytes, (nuint)Math.Min(message.Length, MaxMessage));
        }
    }

    private byte[] Read(int size)
    {
        byte* bytes = stackalloc byte[size];
        nint count;
        do
        {
            count = Libc.read(input, bytes, (nuint)size);
        }
        while (count < 0 && Marshal.GetLastPInvokeError() == Libc.EINTR);

        return new ReadOnlySpan<byte>(bytes, Math.Max(0, (int)count)).ToArray();
    }
}
