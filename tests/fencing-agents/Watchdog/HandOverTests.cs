using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Fencing.Watchdog.Tests;

/// <summary>An armed watchdog passes from a daemon to its successor, and the node's promise stands.</summary>
public sealed class HandOverTests : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private readonly TemporaryFolder _folder = new();
    private TimeSpan _now = TimeSpan.FromMinutes(1);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    public void It_is_handed_over_armed_and_only_if_the_lease_outlasts_the_pet_on_close(int leaseSeconds, bool isHandedOver)
    {
        var device = new FakeWatchdog(s_timeout, () => _now);
        using var keeper = new WatchdogKeeper(device, mark: null, pills: null, () => _now, NullLogger.Instance);
        TimeSpan leaseEnd = _now + TimeSpan.FromSeconds(leaseSeconds);
        List<bool> closedAtLooks = [];
        keeper.Follow(() =>
        {
            closedAtLooks.Add(device.Disposed);
            return new WatchdogVitals(true, leaseEnd, false, _now.Ticks);
        });

        Assert.Equal(isHandedOver, keeper.HandOver(pause => _now += pause));

        Assert.DoesNotContain(false, closedAtLooks);
        Assert.Equal((false, 0), (device.Disarmed, device.Pets));
    }

    [Fact]
    public void Only_one_successor_on_the_same_boot_with_the_same_settings_may_open_it()
    {
        ArmedMark mark = new(_folder["armed"], "boot-1");
        mark.Leave();

        Assert.True(mark.HandOver(7, "5 s"));
        Assert.Equal([7UL, 0UL], [mark.TakeOver("5 s"), mark.TakeOver("5 s")]);
        mark.HandOver(7, "5 s");
        Assert.Equal(0UL, mark.TakeOver("9 s"));
        Assert.Throws<WatchdogException>(mark.Leave);
        mark.HandOver(7, "5 s");
        Assert.Equal(0UL, new ArmedMark(_folder["armed"], "boot-2").TakeOver("5 s"));
    }

    [Fact]
    public void The_successor_neither_pets_nor_stops_the_timer_when_it_opens_the_device()
    {
        using var driver = new ScriptedDriver { Grants = _ => throw new InvalidOperationException("setting the timeout pets") };

        using LinuxWatchdog device = LinuxWatchdog.TakeOver("/dev/fake", TimeSpan.FromSeconds(60), _ => driver);
        Assert.Throws<WatchdogException>(() => LinuxWatchdog.TakeOver("/dev/fake", s_timeout, _ => driver));

        Assert.Equal((0, true, true), (driver.Pets, driver.Ticks, device.CanDisarm));
    }
}
