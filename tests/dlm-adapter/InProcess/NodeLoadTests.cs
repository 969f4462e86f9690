using Cluster.Locks.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Locks.InProcess.Tests;

public sealed class NodeLoadTests
{
    private const string First = "cpu  100 100 100 100 100 100 100 100 0 0";

    [Theory]
    [InlineData("cpu  150 100 120 120 100 102 103 105 50 0", 80)]
    [InlineData("cpu  110 150 100 100 140 100 100 100 0 0", 10)] // low priority and waiting for a disk are no load
    [InlineData(First, 0)]
    [InlineData("cpu  1 1 1 1 1 1 1 1 0 0", 0)]
    [InlineData("cpu  150 100", 0)]
    [InlineData("cpu  x 100 100 200 100 100 100 100", 0)]
    [InlineData(null, 0)]
    public void The_load_is_the_used_part_of_the_time_between_two_readings(string? second, int percent)
    {
        FakeTimeProvider time = new();
        Queue<string?> lines = new([First, second]);
        NodeLoad load = new(lines.Dequeue, time);
        Assert.Equal(0, load.Measure());
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((percent, percent), (load.Measure(), load.Measure()));
    }
}
