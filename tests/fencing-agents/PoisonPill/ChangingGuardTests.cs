namespace Cluster.Fencing.PoisonPill.Tests;

/// <summary>A target whose watchdog timeout follows the tolerance.</summary>
public sealed class ChangingGuardTests
{
    private static readonly TimeSpan s_longer = TimeSpan.FromSeconds(23);

    [Fact]
    public void A_guard_counts_once_it_is_on_a_majority_that_has_no_pill()
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = world.Watch();
        PillWorld.Look(watcher);
        foreach (WatchedDevice device in watcher.Devices.Take(2))
        {
            Assert.False(watcher.Announce(s_longer));
            watcher.Round(device);
        }

        Assert.True(watcher.Announce(s_longer));

        // The shorter one may be on its way to a device.
        watcher.Announce(s_longer / 2);
        Assert.False(watcher.Announce(s_longer));
        world.Leave(world.Disks[0], PillWorld.Life);
        world.Leave(world.Disks[1], PillWorld.Life);
        PillWorld.Look(watcher);
        Assert.False(watcher.Announce(s_longer));
    }

    [Fact]
    public async Task A_sender_waits_for_a_guard_that_was_extended_just_before_its_pill()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = world.Watch();
        PillWorld.Look(watcher);
        world.Disks[0].BeforeWrite = () =>
        {
            world.Disks[0].BeforeWrite = null;
            watcher.Announce(s_longer);
            PillWorld.Look(watcher);
        };

        FenceResult result = await world.RunAsync(world.Off(deadline: TimeSpan.FromHours(1)));

        Assert.True(watcher.Announce(s_longer));
        Assert.Contains("for 29.6 s", result.Detail, StringComparison.Ordinal);
    }
}
