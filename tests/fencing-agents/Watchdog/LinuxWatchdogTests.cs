namespace Cluster.Fencing.Watchdog.Tests;

public sealed class LinuxWatchdogTests : IDisposable
{
    private readonly ScriptedDriver _driver = new();

    [Fact]
    public void It_tells_what_the_driver_is_and_what_it_granted()
    {
        _driver.Status = DriverInfo.CardReset;
        using LinuxWatchdog device = Open(5);

        Assert.Equal(("Software Watchdog", TimeSpan.FromSeconds(5), true, true), (device.Identity, device.Timeout, device.CanDisarm, device.ResetTheMachineLast));
        device.Pet();
        Assert.Equal(1, _driver.Pets);
    }

    [Theory]
    [InlineData(60, 60)]
    [InlineData(60, 5)]
    [InlineData(5, 6)]
    public void A_driver_that_grants_another_timeout_is_refused_and_given_back(int granted, int said)
    {
        _driver.Grants = _ => granted;
        _driver.Says = _ => said;

        var error = Assert.Throws<WatchdogException>(() => Open(5));

        Assert.Contains($"asked for a timeout of 5 s and granted {granted} s", error.Message, StringComparison.Ordinal);
        Assert.Contains("set watchdog.timeout", error.Message, StringComparison.Ordinal);
        Assert.Equal((true, false), (_driver.IsClosed, _driver.Ticks));
    }

    [Fact]
    public void A_driver_that_stops_with_the_program_is_refused()
    {
        _driver.Options = DriverInfo.SetTimeout | DriverInfo.KeepAlivePing;

        var error = Assert.Throws<WatchdogException>(() => Open(5));

        Assert.Contains("stops when the program that opened it exits", error.Message, StringComparison.Ordinal);
        Assert.True(_driver.IsClosed);
    }

    [Fact]
    public void A_driver_without_magic_close_serves_when_nothing_stops_it()
    {
        _driver.Options = DriverInfo.SetTimeout | DriverInfo.KeepAlivePing;
        _driver.IsNoWayOut = true;

        using LinuxWatchdog device = Open(5);

        Assert.False(device.CanDisarm);
    }

    [Theory]
    [InlineData(DriverInfo.MagicClose | DriverInfo.KeepAlivePing, "can't be given a timeout")]
    [InlineData(DriverInfo.MagicClose | DriverInfo.SetTimeout, "can't be petted")]
    public void A_driver_that_cannot_do_what_is_needed_is_refused(uint options, string complaint)
    {
        _driver.Options = options;

        Assert.Contains(complaint, Assert.Throws<WatchdogException>(() => Open(5)).Message, StringComparison.Ordinal);
        Assert.False(_driver.Ticks);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1500)]
    [InlineData(-1000)]
    public void A_timeout_that_is_no_whole_number_of_seconds_is_refused_before_anything_is_opened(int ms)
    {
        var error = Assert.Throws<WatchdogException>(() => LinuxWatchdog.Open("/dev/none", TimeSpan.FromMilliseconds(ms), _ => throw new InvalidOperationException("it was opened")));

        Assert.Contains("whole seconds", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_device_that_is_not_there_is_an_error_that_says_what_to_do()
    {
        var error = Assert.Throws<WatchdogException>(() => LinuxWatchdog.Open("/dev/no-such-watchdog", TimeSpan.FromSeconds(5)));

        Assert.Contains("/dev/no-such-watchdog can't be opened", error.Message, StringComparison.Ordinal);
        Assert.Contains("softdog", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Closing_leaves_the_timer_running_and_disarming_stops_it()
    {
        Open(5).Dispose();
        Assert.True(_driver.Ticks);

        var other = new ScriptedDriver();
        using LinuxWatchdog device = LinuxWatchdog.Open("/dev/watchdog", TimeSpan.FromSeconds(5), _ => other);
        device.Disarm();
        Assert.Equal((false, true), (other.Ticks, other.IsClosed));
        Assert.Throws<ObjectDisposedException>(device.Pet);
    }

    public void Dispose() => _driver.Dispose();

    private LinuxWatchdog Open(int seconds) => LinuxWatchdog.Open("/dev/watchdog", TimeSpan.FromSeconds(seconds), _ => _driver);
}
