using Cluster.Consensus;
using Cluster.Runtime.Loop;

namespace Cluster.Runtime.Tests.Parts;

public sealed class TickAlarmTests
{
    private readonly TickAlarm _alarm = new() { Next = new NextTick(At(50), IsLight: true) };

    [Fact]
    public void The_loop_keeps_its_own_time_until_a_stand_in_has_promised_to_come()
    {
        Assert.Equal(TimeSpan.FromMilliseconds(50), _alarm.LoopSleeps(At(0)));
        Assert.Equal(At(50), _alarm.StandInSleeps());
        Assert.Equal(Timeout.InfiniteTimeSpan, _alarm.LoopSleeps(At(1)));
    }

    [Theory]
    [InlineData(50, true, true)]
    [InlineData(100, true, true)]
    [InlineData(49, true, false)]
    [InlineData(100, false, false)]
    public void A_tick_that_comes_before_the_stand_in_or_is_not_for_it_needs_the_loop(int dueMs, bool isLight, bool sleepsOn)
    {
        _alarm.StandInSleeps();
        _alarm.LoopSleeps(At(0));

        _alarm.Next = new NextTick(At(dueMs), isLight);

        Assert.Equal(sleepsOn, _alarm.IsSet);
    }

    [Fact]
    public void A_stand_in_that_was_let_go_is_not_counted_on()
    {
        _alarm.StandInSleeps();
        _alarm.Next = new NextTick(At(60));
        Assert.Null(_alarm.StandInSleeps());

        _alarm.Next = new NextTick(At(110), IsLight: true);

        Assert.Equal(TimeSpan.FromMilliseconds(50), _alarm.LoopSleeps(At(60)));
    }

    [Theory]
    [InlineData(true, 50)]
    [InlineData(false, 55)]
    public void The_stand_in_takes_a_light_tick_when_it_is_due_and_another_when_the_loop_is_late(bool isLight, int fromMs)
    {
        _alarm.Next = new NextTick(At(50), isLight);
        Assert.False(_alarm.WantsStandIn(At(fromMs - 1)));
        Assert.True(_alarm.WantsStandIn(At(fromMs)));
    }

    private static MonotonicTime At(int ms) => new MonotonicTime(1_000_000_000) + TimeSpan.FromMilliseconds(ms);
}
