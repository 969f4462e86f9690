using System.Globalization;

namespace Cluster.Fencing.Watchdog;

/// <summary>
/// A watchdog of the Linux kernel (<c>/dev/watchdog</c>). Refuses every driver on which nobody could rely: one that grants another timeout than was asked for, that stops when the
/// program that opened it ends, or that cannot be petted.
/// </summary>
public sealed class LinuxWatchdog : IWatchdogDevice
{
    private readonly IWatchdogDriver _driver;
    private bool _disarmed;

    private LinuxWatchdog(IWatchdogDriver driver, DriverInfo info, int seconds, bool canDisarm)
    {
        _driver = driver;
        Identity = info.Identity;
        Timeout = TimeSpan.FromSeconds(seconds);
        CanDisarm = canDisarm;
        ResetTheMachineLast = driver.BootStatus() is { } status ? (status & DriverInfo.CardReset) != 0 : null;
    }

    /// <inheritdoc />
    public string Identity { get; }

    /// <inheritdoc />
    public TimeSpan Timeout { get; private set; }

    /// <inheritdoc />
    public bool CanDisarm { get; }

    /// <inheritdoc />
    public bool? ResetTheMachineLast { get; }

    /// <summary>Opens the device, which starts its timer, and sets its timeout.</summary>
    /// <param name="path">Usually <c>/dev/watchdog</c>.</param>
    /// <param name="timeout">A whole number of seconds, from 1 on: drivers know no fractions.</param>
    /// <exception cref="WatchdogException">It cannot be opened, or nobody could rely on it; then its timer is stopped again where that is possible.</exception>
    public static LinuxWatchdog Open(string path, TimeSpan timeout) => Open(path, timeout, static at => LinuxWatchdogDriver.Open(at));

    internal static LinuxWatchdog Open(string path, TimeSpan timeout, Func<string, IWatchdogDriver> open)
    {
        var seconds = (int)timeout.TotalSeconds;
        if (seconds < 1 || timeout != TimeSpan.FromSeconds(seconds))
        {
            throw new WatchdogException(string.Create(
                CultureInfo.InvariantCulture,
                $"a watchdog timeout of {timeout.TotalSeconds} s was asked for, but drivers take whole seconds from 1 on; set watchdog.timeout to one"));
        }

        IWatchdogDriver driver;
        try
        {
            driver = open(path);
        }
        catch (IOException error)
        {
            throw new WatchdogException(
                $"the watchdog {path} can't be opened: {error.Message}; load the driver of the machine's watchdog (softdog where there is none), run clusterd as root, "
                + "and check that no other program (systemd's RuntimeWatchdogSec, watchdogd, sbd) has it open",
                error);
        }

        DriverInfo info = default;
        try
        {
            info = driver.Support();
            return Prepare(driver, info, path, seconds);
        }
        catch (Exception error) when (error is WatchdogException or IOException)
        {
            GiveBack(driver, info);
            throw error as WatchdogException ?? new WatchdogException($"the watchdog {path} failed a required call: {error.Message}; use another driver", error);
        }
    }

    /// <summary>
    /// Takes a device that a former clusterd left armed, and pets it exactly once. Unlike <see cref="Open(string, TimeSpan)"/> it
    /// sets no timeout, which would pet once more, and does not stop the timer after a failure.
    /// </summary>
    /// <exception cref="WatchdogException">It cannot be opened, or has another timeout; the machine is reset.</exception>
    public static LinuxWatchdog TakeOver(string path, TimeSpan timeout) => TakeOver(path, timeout, LinuxWatchdogDriver.TakeOver);

    internal static LinuxWatchdog TakeOver(string path, TimeSpan timeout, Func<string, IWatchdogDriver> open)
    {
        IWatchdogDriver? driver = null;
        try
        {
            driver = open(path);
            if (driver.IsInherited)
            {
                driver.KeepAlive();
            }

            var (info, seconds) = (driver.Support(), driver.GetTimeout());
            return timeout == TimeSpan.FromSeconds(seconds)
                ? new LinuxWatchdog(driver, info, seconds, info.Has(DriverInfo.MagicClose) && HasNoWayOut(driver, info) != true)
                : throw new IOException("another program has changed its timeout");
        }
        catch (IOException error)
        {
            driver?.Dispose();
            throw new WatchdogException($"the armed watchdog {path} can't be taken over: {error.Message}; this machine is about to be reset", error);
        }
    }

    /// <inheritdoc />
    public void Pet()
    {
        ObjectDisposedException.ThrowIf(_disarmed, this);
        _driver.KeepAlive();
    }

    /// <inheritdoc />
    public void SetTimeout(TimeSpan timeout)
    {
        ObjectDisposedException.ThrowIf(_disarmed, this);
        var (former, asked) = ((int)Timeout.TotalSeconds, (int)timeout.TotalSeconds);
        var seconds = Math.Max(former, asked);
        try
        {
            seconds = Math.Max(_driver.SetTimeout(asked), _driver.GetTimeout());
        }
        catch (IOException)
        {
            // The call can fail after the driver has taken the value, and before the hardware has.
            seconds = Math.Max(former, _driver.GetTimeout());
            throw;
        }
        finally
        {
            Timeout = TimeSpan.FromSeconds(seconds);
        }
    }

    /// <inheritdoc />
    public void Disarm()
    {
        if (_disarmed)
        {
            return;
        }

        _driver.AnnounceClose();
        _disarmed = true;
        _driver.Dispose();
    }

    /// <inheritdoc />
    public void HandOver() => _driver.HandOver();

    /// <summary>Closes the device; without <see cref="Disarm"/> before, its timer goes on and resets the machine.</summary>
    public void Dispose() => _driver.Dispose();

    private static LinuxWatchdog Prepare(IWatchdogDriver driver, DriverInfo info, string path, int seconds)
    {
        if (!info.Has(DriverInfo.SetTimeout) || !info.Has(DriverInfo.KeepAlivePing))
        {
            throw new WatchdogException(
                $"the watchdog {path} ({info.Identity}) can't be {(info.Has(DriverInfo.KeepAlivePing) ? "given a timeout" : "petted")}; use another driver");
        }

        if (info.IsIpmi && driver.IpmiParameter("action") == "none")
        {
            throw new WatchdogException(
                $"the watchdog {path} ({info.Identity}) does nothing when it expires; load ipmi_watchdog with action=reset");
        }

        var noWayOut = HasNoWayOut(driver, info);
        if (!info.Has(DriverInfo.MagicClose) && noWayOut != true)
        {
            // Its timer stops when the daemon dies, and a node that is taken for stopped would run on.
            throw new WatchdogException(
                $"the watchdog {path} ({info.Identity}) stops when the program that opened it exits, so it would not reset a machine whose clusterd was killed; "
                + "load its driver with nowayout=1, or use another driver");
        }

        var said = driver.SetTimeout(seconds);
        var granted = driver.GetTimeout();
        if (said != seconds || granted != seconds)
        {
            throw new WatchdogException(string.Create(
                CultureInfo.InvariantCulture,
                $"the watchdog {path} ({info.Identity}) was asked for a timeout of {seconds} s and granted {granted} s; set watchdog.timeout to what it grants, or use another driver"));
        }

        if (info.IsIpmi)
        {
            // Its timer starts only now, and a BMC that does not answer shows here, before the node promises anything.
            driver.KeepAlive();
        }

        return new LinuxWatchdog(driver, info, seconds, canDisarm: info.Has(DriverInfo.MagicClose) && noWayOut != true);
    }

    // For ipmi_watchdog, /sys/class/watchdog/watchdog0 would be another driver's.
    private static bool? HasNoWayOut(IWatchdogDriver driver, DriverInfo info) =>
        info.IsIpmi ? driver.IpmiParameter("nowayout") is "Y" or "1" : driver.NoWayOut();

    /// <summary>Nobody counts on it yet: its timer is stopped where that is possible, or the machine would be reset for a mistake in a file.</summary>
    private static void GiveBack(IWatchdogDriver driver, DriverInfo info)
    {
        try
        {
            if (info.IsIpmi)
            {
                // With nowayout, the write below and the close would each start a timer that has not run yet.
                driver.Disable();
            }

            driver.AnnounceClose();
        }
        catch (IOException)
        {
            // The machine will be reset, and whoever looks finds the reason in the error that is on its way already.
        }

        driver.Dispose();
    }
}
