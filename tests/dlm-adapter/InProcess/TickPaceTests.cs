using Cluster.Consensus;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.InProcess.Tests;

public sealed class TickPaceTests
{
    [Theory]
    [InlineData(5000, null, 100)]
    [InlineData(5000, 700, 100)]
    [InlineData(5000, 40, 40)]
    [InlineData(5000, -1, 10)]
    [InlineData(100, null, 10)]
    [InlineData(-1, null, 10)]
    public void A_slow_tick_passes_neither_work_nor_the_end_of_the_lease(int leaseMs, int? workMs, int periodMs)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(10));

        new TickPace(timer).Plan(At(0), TickPace.DueAt(At(0), At(leaseMs), workMs is { } work ? At(work) : null));

        Assert.Equal(TimeSpan.FromMilliseconds(periodMs), timer.Period);
    }

    [Fact]
    public void Only_nearer_work_restores_the_usual_period()
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(10));
        TickPace pace = new(timer);
        pace.Plan(At(0), At(100));

        pace.Hasten(At(105));
        Assert.Equal((100, true, false), (timer.Period.Milliseconds, pace.IsSlowed(At(5)), pace.IsSlowed(At(95))));
        pace.Hasten(At(25));
        Assert.Equal((10, false), (timer.Period.Milliseconds, pace.IsSlowed(At(5))));
    }

    private static MonotonicTime At(int ms) => new(ms * 1_000_000L);
}
