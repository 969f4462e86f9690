using System.Diagnostics;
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
    public void It_is_handed_over_open_and_freshly_petted_or_else_the_machine_is_reset(int leaseSeconds, bool isHandedOver)
    {
        var device = new FakeWatchdog(s_timeout, () => _now);
        using var keeper = new WatchdogKeeper(device, mark: null, pills: null, () => _now, NullLogger.Instance)
        {
            Machine = device,
        };
        TimeSpan leaseEnd = _now + TimeSpan.FromSeconds(leaseSeconds);
        keeper.Follow(() => new WatchdogVitals(true, leaseEnd, false, _now.Ticks));

        Assert.Equal(isHandedOver, keeper.HandOver(pause => _now += pause));
        keeper.Stop(inOrder: false);

        Assert.Equal((isHandedOver, !isHandedOver, isHandedOver ? 1 : 0), (device.HandedOver, device.Disposed, device.Pets));
        Assert.Equal(isHandedOver ? [] : [true], device.ResetsWhileOpen);
        Assert.Equal((false, false), (device.Disarmed, device.Released));
    }

    [Fact]
    public async Task The_descriptor_survives_an_exec_only_between_the_hand_over_and_the_successors_start()
    {
        string file = _folder["stand-in"];
        await File.WriteAllTextAsync(file, "", TestContext.Current.CancellationToken);
        using LinuxWatchdogDriver first = LinuxWatchdogDriver.Open(file);
        int? descriptor = WatchdogFile.FindDescriptor(file);
        Assert.False(await IsInheritedAsync(descriptor, file));

        first.HandOver();
        first.Dispose();
        Assert.True(await IsInheritedAsync(descriptor, file));

        WatchdogFile.KeepFromChildren(file);
        Assert.False(await IsInheritedAsync(descriptor, file));
        LinuxWatchdogDriver.TakeOver(file).Dispose();
        Assert.Null(WatchdogFile.FindDescriptor(file));
    }

    [Fact]
    public void Only_a_watchdog_of_the_kernel_has_a_kernel_name()
    {
        File.WriteAllText(_folder["watchdog0"], "");

        string[] paths = [_folder["watchdog0"], _folder["missing"], _folder.Path, "/dev/null"];
        Assert.All(paths, path => Assert.Null(WatchdogFile.KernelNameOf(path)));
    }

    [Fact]
    public void Only_one_successor_on_the_same_boot_with_the_same_settings_may_open_it()
    {
        ArmedMark mark = new(_folder["armed"], "boot-1");
        mark.Leave();

        Assert.True(mark.HandOver(7, "5 s"));
        Assert.Equal([7UL, 0UL], [mark.TakeOver("5 s", out _), mark.TakeOver("5 s", out _)]);
        mark.HandOver(7, "5 s");
        Assert.Equal(0UL, mark.TakeOver("9 s", out _));
        Assert.Throws<WatchdogException>(mark.Leave);
        mark.HandOver(7, "5 s");
        Assert.Equal(0UL, new ArmedMark(_folder["armed"], "boot-2").TakeOver("5 s", out _));
    }

    [Fact]
    public void The_successor_neither_pets_nor_stops_the_timer_when_it_opens_the_device()
    {
        using var driver = new ScriptedDriver { Grants = _ => throw new InvalidOperationException("setting the timeout pets") };

        using LinuxWatchdog device = LinuxWatchdog.TakeOver("/dev/fake", TimeSpan.FromSeconds(60), _ => driver);
        Assert.Throws<WatchdogException>(() => LinuxWatchdog.TakeOver("/dev/fake", s_timeout, _ => driver));

        Assert.Equal((0, true, true), (driver.Pets, driver.Ticks, device.CanDisarm));
    }

    [Fact]
    public void The_successor_pets_an_inherited_device_once()
    {
        using var driver = new ScriptedDriver { IsInherited = true };

        using LinuxWatchdog device = LinuxWatchdog.TakeOver("/dev/fake", TimeSpan.FromSeconds(60), _ => driver);

        Assert.Equal(1, driver.Pets);
    }

    [Fact]
    public void After_a_late_pet_none_is_left_for_a_successor()
    {
        var device = new FakeWatchdog(s_timeout, () => _now) { BeforePet = () => _now += TimeSpan.FromSeconds(2) };
        using var keeper = new WatchdogKeeper(device, mark: null, pills: null, () => _now, NullLogger.Instance)
        {
            Machine = device,
        };
        TimeSpan leaseEnd = _now + TimeSpan.FromSeconds(1);
        keeper.Follow(() => new WatchdogVitals(true, leaseEnd, false, _now.Ticks));

        Assert.False(keeper.HandOver(pause => _now += pause));
        Assert.Equal((1, false), (device.Pets, device.HandedOver));
    }

    private static async Task<bool> IsInheritedAsync(int? descriptor, string file)
    {
        using var child = Process.Start("test", [$"/proc/self/fd/{descriptor!.Value}", "-ef", file]);
        await child.WaitForExitAsync(TestContext.Current.CancellationToken);
        return child.ExitCode == 0;
    }
}
