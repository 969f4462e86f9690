using System.Runtime.InteropServices;
using System.Text;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Fencing.Watchdog;

/// <summary>The real calls.</summary>
internal sealed class LinuxWatchdogDriver : IWatchdogDriver
{
    private const int IdentityBytes = 32;
    private const int DisableCard = 1;

    // _IOR('W', 0, struct watchdog_info), _IOR('W', 2, int), _IOR('W', 4, int), _IOR('W', 5, int), _IOWR('W', 6, int), _IOR('W', 7, int) of linux/watchdog.h, as most architectures encode them.
    private const uint GetSupport = 0x80285700;
    private const uint GetBootStatus = 0x80045702;
    private const uint SetOptions = 0x80045704;
    private const uint Ping = 0x80045705;
    private const uint SetTime = 0xC0045706;
    private const uint GetTime = 0x80045707;

    private readonly SafeFileHandle _device;
    private readonly string _path;

    private LinuxWatchdogDriver(SafeFileHandle device, string path)
    {
        _device = device;
        _path = path;
    }

    /// <summary>Opens the device, which starts its timer.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static LinuxWatchdogDriver Open(string path)
    {
        var descriptor = Libc.open(path, Libc.O_WRONLY | Libc.O_CLOEXEC);
        if (descriptor < 0)
        {
            throw Failure("open");
        }

        return new LinuxWatchdogDriver(new SafeFileHandle(descriptor, ownsHandle: true), path);
    }

    /// <summary>Uses the descriptor of <see cref="HandOver"/>. Release 0.7.0 hands over none: then it opens the device.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static LinuxWatchdogDriver TakeOver(string path) => WatchdogFile.FindDescriptor(path) is { } descriptor
        ? new LinuxWatchdogDriver(new SafeFileHandle(descriptor, ownsHandle: true), path) { IsInherited = true }
        : Open(path);

    public bool IsInherited { get; private init; }

    public void HandOver()
    {
        WatchdogFile.SetInheritable((int)_device.DangerousGetHandle(), isInheritable: true);
        _device.SetHandleAsInvalid();
    }

    public unsafe DriverInfo Support()
    {
        Info info;
        if (Libc.ioctl(_device, GetSupport, &info) != 0)
        {
            throw Failure("WDIOC_GETSUPPORT");
        }

        var name = new ReadOnlySpan<byte>(info.Identity, IdentityBytes);
        var end = name.IndexOf((byte)0);
        return new DriverInfo(info.Options, info.FirmwareVersion, Encoding.ASCII.GetString(end < 0 ? name : name[..end]));
    }

    public unsafe uint? BootStatus()
    {
        int status;
        return Libc.ioctl(_device, GetBootStatus, &status) == 0 ? (uint)status : null;
    }

    public unsafe int SetTimeout(int seconds)
    {
        var time = seconds;
        return Libc.ioctl(_device, SetTime, &time) == 0 ? time : throw Failure("WDIOC_SETTIMEOUT");
    }

    public unsafe int GetTimeout()
    {
        int time;
        return Libc.ioctl(_device, GetTime, &time) == 0 ? time : throw Failure("WDIOC_GETTIMEOUT");
    }

    public unsafe void KeepAlive()
    {
        var unused = 0;
        if (Libc.ioctl(_device, Ping, &unused) != 0)
        {
            throw Failure("WDIOC_KEEPALIVE");
        }
    }

    public unsafe void AnnounceClose()
    {
        var magic = (byte)'V';
        if (Libc.write(_device, &magic, 1) != 1)
        {
            throw Failure("write");
        }
    }

    public bool? NoWayOut()
    {
        // The old name is an alias of the first device.
        var name = Path.GetFileName(_path);
        var entry = name == "watchdog" ? "watchdog0" : name;
        return ReadText($"/sys/class/watchdog/{entry}/nowayout") switch
        {
            "1" => true,
            "0" => false,
            _ => null,
        };
    }

    public unsafe void Disable()
    {
        var option = DisableCard;
        if (Libc.ioctl(_device, SetOptions, &option) != 0)
        {
            throw Failure("WDIOC_SETOPTIONS");
        }
    }

    public string? IpmiParameter(string name) => ReadText($"/sys/module/ipmi_watchdog/parameters/{name}");

    public void Dispose() => _device.Dispose();

    private static string? ReadText(string path) => BestEffort.ReadText(path)?.Trim();

    private static IOException Failure(string call) => new($"{call}: {Marshal.GetLastPInvokeErrorMessage()}");

    [StructLayout(LayoutKind.Sequential)]
    private unsafe struct Info
    {
        public uint Options;
        public uint FirmwareVersion;
        public fixed byte Identity[IdentityBytes];
    }
}
