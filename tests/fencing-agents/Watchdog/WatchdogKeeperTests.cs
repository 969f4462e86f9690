using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Fencing.Watchdog.Tests;

public sealed class WatchdogKeeperTests : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private readonly TemporaryFolder _folder = new();
    private readonly FakeWatchdog _device;
    private readonly WatchdogKeeper _keeper;
    private WatchdogVitals _vitals = WatchdogVitals.Unborn;
    private TimeSpan _now = TimeSpan.FromMinutes(1);

    public WatchdogKeeperTests()
    {
        Mark("boot-1").Leave();
        _device = new FakeWatchdog(s_timeout, () => _now);
        _keeper = new WatchdogKeeper(_device, Mark("boot-1"), pills: null, () => _now, NullLogger.Instance) { Machine = _device };
        _keeper.Follow(() => _vitals);
    }

    [Fact]
    public void A_machine_whose_lease_ended_is_reset_within_what_it_promised()
    {
        var end = _now + TimeSpan.FromSeconds(3);
        _vitals = new WatchdogVitals(true, end, false, 0);

        Live(TimeSpan.FromSeconds(20));

        Assert.True(_device.HasReset);
        Assert.InRange(_device.ResetsAt!.Value, end, end + s_timeout);
        Assert.True(_device.ResetsAt <= end + _keeper.Guard);
        Assert.Equal(PetVerdict.NoLease, _keeper.Status.Verdict);
    }

    [Fact]
    public void A_thread_that_is_stopped_between_deciding_and_petting_stays_within_the_promise_too()
    {
        var end = _now + TimeSpan.FromSeconds(3);
        _vitals = new WatchdogVitals(true, end, false, 0);
        Live(TimeSpan.FromMilliseconds(2_900));

        // It has looked at the clock, and goes on only when the watchdog is about to bite.
        _device.BeforePet = () => _now += TimeSpan.FromMilliseconds(4_800);
        Beat();
        _device.BeforePet = null;
        Live(TimeSpan.FromSeconds(20));

        Assert.True(_device.HasReset);
        Assert.True(_device.ResetsAt > end + s_timeout, "the pet came after the end of the lease");
        Assert.True(_device.ResetsAt <= end + _keeper.Guard, $"reset at {_device.ResetsAt}, lease over at {end}");
    }

    [Fact]
    public void A_late_pet_and_then_a_late_close_stay_within_the_promise()
    {
        var end = _now + TimeSpan.FromSeconds(3);
        _vitals = new WatchdogVitals(true, end, false, 0);
        Live(TimeSpan.FromMilliseconds(2_900));
        _device.BeforePet = () => _now += TimeSpan.FromMilliseconds(4_800);
        Beat();
        _device.BeforePet = null;

        _now += TimeSpan.FromMilliseconds(4_800);
        _keeper.Stop(inOrder: false);

        Assert.InRange(_device.ResetsAt!.Value, end + (2.5 * s_timeout), end + _keeper.Guard);
    }

    [Fact]
    public void Status_tells_the_age_the_margin_and_the_longest_gap()
    {
        _vitals = new WatchdogVitals(true, TimeSpan.MaxValue, false, 0);
        Beat();
        _now += TimeSpan.FromSeconds(3);
        Beat();
        _now += TimeSpan.FromSeconds(1);

        WatchdogStatus status = _keeper.Status;

        Assert.Equal(
            (TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(3), 2L, true),
            (status.SincePet, status.Margin, status.WorstGap, status.Pets, status.IsPetted));
    }

    [Fact]
    public void A_pet_that_the_driver_refuses_is_tried_again()
    {
        _device.FailsToBePetted = true;
        Beat();
        Assert.Equal(0, _keeper.Status.Pets);

        _device.FailsToBePetted = false;
        Beat();
        Assert.Equal(1, _keeper.Status.Pets);
    }

    [Fact]
    public void An_orderly_stop_disarms_and_takes_the_mark_away()
    {
        Assert.True(_keeper.Stop(inOrder: true));

        Assert.Equal((true, true, true), (_device.Disarmed, _device.Disposed, _device.Released));
        Assert.Empty(_device.ResetsWhileOpen);
        Mark("boot-1").Leave();
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    public void What_may_still_be_held_keeps_it_armed(bool inOrder, bool isMember, bool lostLife)
    {
        _vitals = new WatchdogVitals(isMember, isMember ? _now : null, lostLife, 0);

        Assert.False(_keeper.Stop(inOrder));

        Assert.Equal((false, true, false), (_device.Disarmed, _device.Disposed, _device.Released));
        Assert.Equal([true], _device.ResetsWhileOpen);
        var error = Assert.Throws<WatchdogException>(Mark("boot-1").Leave);
        Assert.Contains("about to be reset", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_watchdog_without_a_way_out_stays_armed()
    {
        _device.CanDisarm = false;
        Assert.False(_keeper.Stop(inOrder: true));
        Assert.Equal((false, true), (_device.Disarmed, _device.Released));
        Assert.Empty(_device.ResetsWhileOpen);
    }

    [Fact]
    public void A_timer_that_the_kernel_has_stopped_is_replaced_by_an_active_reset_but_never_early()
    {
        _vitals = new WatchdogVitals(true, _now, false, 0);
        Live(s_timeout);
        _vitals = _vitals with { LeaseEndsAt = _now + TimeSpan.FromSeconds(1) };
        Live(s_timeout + TimeSpan.FromSeconds(1));
        Assert.Empty(_device.ResetsWhileOpen);

        Live(TimeSpan.FromSeconds(1));

        Assert.Equal([true], _device.ResetsWhileOpen);
    }

    [Fact]
    public void After_the_machine_has_booted_anew_the_mark_of_the_life_before_says_nothing()
    {
        Mark("boot-2").Leave();
        Assert.Throws<WatchdogException>(Mark("boot-2").Leave);
    }

    [Fact]
    public void A_mark_that_cannot_be_kept_is_an_error_that_names_the_file()
    {
        string nowhere = _folder["nowhere/armed"];
        Assert.Contains(nowhere, Assert.Throws<WatchdogException>(new ArmedMark(nowhere, "b").Leave).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_thread_pets_by_itself_and_ends_when_it_is_stopped()
    {
        var device = new FakeWatchdog(TimeSpan.FromMilliseconds(50), () => TimeSpan.Zero);
        using var keeper = new WatchdogKeeper(device, mark: null, pills: null, () => TimeSpan.Zero, NullLogger.Instance);
        keeper.Start();
        await Eventually.Holds(() => device.Pets > 3, "the thread to pet the watchdog several times");

        Assert.True(keeper.Stop(inOrder: true));
        int pets = device.Pets;
        Assert.True(device.Disarmed);
        Assert.Equal(pets, device.Pets);
    }

    public void Dispose()
    {
        _keeper.Dispose();
        _folder.Dispose();
    }

    private ArmedMark Mark(string boot) => new(_folder["armed"], boot);

    private void Live(TimeSpan span)
    {
        for (var end = _now + span; _now < end; _now += TimeSpan.FromMilliseconds(100))
        {
            Beat();
        }
    }

    private void Beat()
    {
        _vitals = _vitals with { LoopBeats = (_vitals.LoopBeats ?? 0) + 1 };
        _keeper.Round();
    }
}
