namespace Cluster.Fencing.Watchdog.Tests;

public sealed class IpmiWatchdogTests
{
    [Theory]
    [InlineData("N", true)]
    [InlineData("Y", false)]
    [InlineData("1", false)]
    public void It_is_accepted_and_ticks_from_the_start(string noWayOut, bool canDisarm)
    {
        using var driver = new IpmiDriver(noWayOut, "reset");
        using LinuxWatchdog device = Open(driver);

        Assert.Equal(
            ("IPMI", TimeSpan.FromSeconds(5), canDisarm, true),
            (device.Identity, device.Timeout, device.CanDisarm, driver.Ticks));
        device.Disarm();
        Assert.Equal(!canDisarm, driver.Ticks);
    }

    [Theory]
    [InlineData("N")]
    [InlineData("Y")]
    public void One_that_would_not_reset_the_machine_is_refused_without_being_started(string noWayOut)
    {
        using var driver = new IpmiDriver(noWayOut, "none");

        Assert.Contains("action=reset", Assert.Throws<WatchdogException>(() => Open(driver)).Message, StringComparison.Ordinal);
        Assert.False(driver.Ticks);
    }

    [Fact]
    public void Another_driver_without_options_is_still_refused()
    {
        using var driver = new ScriptedDriver { Options = 0 };

        Assert.Contains(
            "can't be petted", Assert.Throws<WatchdogException>(() => Open(driver)).Message, StringComparison.Ordinal);
    }

    private static LinuxWatchdog Open(IWatchdogDriver driver) =>
        LinuxWatchdog.Open("/dev/fake", TimeSpan.FromSeconds(5), _ => driver);

    /// <summary>
    /// The timer starts with the first pet, write or close after the open; nowayout only hides the magic character.
    /// </summary>
    private sealed class IpmiDriver(string noWayOut, string action) : IWatchdogDriver
    {
        private bool _startsWithPet = true;
        private bool _expectsClose;
        private int _seconds = 10;

        public bool Ticks { get; private set; }

        public DriverInfo Support() => new(0, 1, "IPMI");

        public uint? BootStatus() => null;

        public int SetTimeout(int seconds) => _seconds = seconds;

        public int GetTimeout() => _seconds;

        public void KeepAlive() => (Ticks, _startsWithPet) = (Ticks || _startsWithPet, false);

        public void AnnounceClose()
        {
            _expectsClose = noWayOut == "N";
            KeepAlive();
        }

        // /sys/class/watchdog/watchdog0 belongs to another driver, here one with the opposite setting.
        public bool? NoWayOut() => noWayOut == "N";

        public void Disable() => (Ticks, _startsWithPet) = (false, false);

        public void HandOver() => throw new NotSupportedException();

        public bool IsInherited => false;

        public string? IpmiParameter(string name) => name == "action" ? action : noWayOut;

        public void Dispose()
        {
            KeepAlive();
            Ticks &= !_expectsClose;
        }
    }
}
