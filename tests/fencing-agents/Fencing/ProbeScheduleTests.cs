namespace Cluster.Fencing.Tests;

public sealed class ProbeScheduleTests
{
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);
    private static readonly FencePath s_one = new("a", 1, "n1");
    private static readonly FencePath s_two = new("a", 1, "n2");
    private static readonly FencePath s_other = new("b", 1, "n1");

    private readonly ProbeSchedule _schedule = new(new ProberOptions(), () => 0.5);

    [Fact]
    public void Paths_of_one_device_come_one_after_the_other_and_other_devices_do_not_wait()
    {
        _schedule.Set([(s_one, s_minute), (s_two, s_minute), (s_other, s_minute)], TimeSpan.Zero);
        var now = TimeSpan.FromSeconds(3);
        _schedule.Begin(s_one, TimeSpan.Zero);
        Assert.Equal(s_other, _schedule.Due(now));
        _schedule.Begin(s_other, TimeSpan.Zero);
        Assert.Null(_schedule.Due(now));
        Assert.Null(_schedule.Wait(now));
        _schedule.End(s_one, Finding(s_one, FenceFailure.None), now);
        Assert.Equal(s_two, _schedule.Due(now));
    }

    [Fact]
    public void The_first_probe_comes_soon_and_the_next_after_the_interval()
    {
        _schedule.Set([(s_one, s_minute)], TimeSpan.Zero);
        Assert.Equal(TimeSpan.FromSeconds(2.5), _schedule.Wait(TimeSpan.Zero));
        Assert.Equal(s_minute, After(FenceFailure.None));
    }

    [Fact]
    public void A_first_failure_is_looked_at_again_soon_and_a_believed_one_at_the_usual_pace()
    {
        _schedule.Set([(s_one, s_minute)], TimeSpan.Zero);
        Assert.Equal(TimeSpan.FromSeconds(3), After(FenceFailure.Unreachable, sound: true, failures: 1));
        Assert.Equal(s_minute, After(FenceFailure.Unreachable, sound: false, failures: 2));
    }

    [Fact]
    public void A_lost_reservation_is_looked_at_again_soon_for_a_while()
    {
        _schedule.Set([(s_one, s_minute)], TimeSpan.Zero);
        Assert.Equal(TimeSpan.FromSeconds(3), After(FenceFailure.NotEnforced, sound: false, failures: 20));
        Assert.Equal(s_minute, After(FenceFailure.NotEnforced, sound: false, failures: 21));
    }

    [Fact]
    public void News_during_a_probe_that_fails_is_not_lost()
    {
        _schedule.Set([(s_one, s_minute)], TimeSpan.Zero);
        _schedule.Begin(s_one, TimeSpan.Zero);
        _schedule.Hurry(s_one, TimeSpan.Zero);
        _schedule.End(s_one, Finding(s_one, FenceFailure.Device) with { FailuresInARow = 2 }, TimeSpan.Zero);
        Assert.Equal(TimeSpan.FromSeconds(3), _schedule.Wait(TimeSpan.Zero));
    }

    [Fact]
    public void A_password_that_is_refused_is_tried_ever_more_rarely()
    {
        _schedule.Set([(s_one, s_minute)], TimeSpan.Zero);
        var pauses = Enumerable.Range(1, 5).Select(failures => After(FenceFailure.Authentication, sound: false, failures).TotalMinutes);
        Assert.Equal([2d, 4d, 8d, 10d, 10d], pauses);
        Assert.Equal(s_minute, After(FenceFailure.None));
    }

    [Fact]
    public void A_path_that_is_no_more_is_forgotten_and_one_that_stayed_keeps_its_time()
    {
        _schedule.Set([(s_one, s_minute), (s_two, s_minute)], TimeSpan.Zero);
        After(FenceFailure.None);
        _schedule.Set([(s_one, s_minute)], TimeSpan.Zero);
        Assert.Equal(s_minute, _schedule.Wait(TimeSpan.Zero));
        _schedule.Set([], TimeSpan.Zero);
        Assert.Null(_schedule.Wait(TimeSpan.Zero));
    }

    private TimeSpan After(FenceFailure failure, bool sound = true, int failures = 0)
    {
        _schedule.Begin(s_one, TimeSpan.Zero);
        _schedule.End(s_one, Finding(s_one, failure) with { IsSound = sound, FailuresInARow = failures }, TimeSpan.Zero);
        return _schedule.Wait(TimeSpan.Zero)!.Value;
    }

    private static PathFinding Finding(FencePath path, FenceFailure failure) => new(
        path,
        FenceProbe.From(failure == FenceFailure.None ? FenceResult.Done(PowerState.On, "") : FenceResult.Failed(failure, "")),
        failure == FenceFailure.None,
        TimeSpan.Zero,
        DateTimeOffset.UnixEpoch);
}
