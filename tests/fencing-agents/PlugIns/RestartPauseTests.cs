using Microsoft.Extensions.Time.Testing;

namespace Cluster.Fencing.PlugIns.Tests;

public sealed class RestartPauseTests
{
    [Fact]
    public void The_first_short_life_costs_nothing_and_each_further_one_twice_as_much_up_to_half_a_minute()
    {
        var time = new FakeTimeProvider();
        var pause = new RestartPause(time);
        var pauses = new List<double>();
        for (int life = 0; life < 10; life++)
        {
            pause.Began();
            time.Advance(TimeSpan.FromSeconds(1));
            pause.Ended();
            pauses.Add(pause.Left.TotalSeconds);
        }

        Assert.Equal([0, 0.5, 1, 2, 4, 8, 16, 30, 30, 30], pauses);
        time.Advance(TimeSpan.FromSeconds(29));
        Assert.Equal(1, pause.Left.TotalSeconds);
        time.Advance(TimeSpan.FromSeconds(29));
        Assert.Equal(TimeSpan.Zero, pause.Left);

        pause.Began();
        time.Advance(TimeSpan.FromMinutes(1));
        pause.Ended();
        Assert.Equal((0, TimeSpan.Zero), (pause.ShortLives, pause.Left));
    }
}
