using Cluster.Api.Server.Hosting.Memory;

namespace Cluster.Api.Server.Tests;

public sealed class HeapPlanTests
{
    private const long Megabyte = 1024 * 1024;
    private readonly HeapPlan _plan = new();
    private long _allocated;

    public HeapPlanTests() => _plan.Next(0, 6 * Megabyte, 4 * Megabyte);

    [Fact]
    public void A_busy_daemon_is_left_to_the_collector() => Assert.Empty(Pass(100, allocating: 5, committed: 60, alive: 4));

    [Fact]
    public void A_quiet_one_collects_each_megabyte_and_is_never_compacted_while_it_does_not_grow() =>
        Assert.Equal(Enumerable.Repeat(HeapChore.CollectYoung, 20), Pass(80, allocating: 0.25, committed: 10, alive: 4));

    [Fact]
    public void Half_a_minute_after_work_what_it_took_is_given_back_once()
    {
        Pass(3, allocating: 20, committed: 60, alive: 30);
        Assert.Equal([HeapChore.CollectYoung], Pass(5, allocating: 0, committed: 60, alive: 30));
        Assert.Equal([HeapChore.CollectAll], Pass(1, allocating: 0, committed: 60, alive: 30));
        Assert.Equal([HeapChore.Shrink], Pass(1, allocating: 0, committed: 60, alive: 11));
        Assert.Empty(Pass(100, allocating: 0, committed: 17, alive: 11));
    }

    [Fact]
    public void Work_that_begins_again_is_not_stopped_for_it()
    {
        Pass(1, allocating: 5, committed: 60, alive: 4);
        Assert.Equal([HeapChore.CollectYoung, HeapChore.CollectAll], Pass(6, allocating: 0, committed: 60, alive: 4));
        Assert.Empty(Pass(1, allocating: 5, committed: 60, alive: 4));
    }

    [Fact]
    public void Much_that_is_alive_is_never_compacted_and_is_looked_at_seven_times_in_an_hour() =>
        Assert.Equal(Enumerable.Repeat(HeapChore.CollectAll, 7), Pass(720, allocating: 0, committed: 300, alive: 200));

    /// <summary>The chores of some periods; amounts in megabytes.</summary>
    private HeapChore[] Pass(int periods, double allocating, long committed, long alive) =>
    [
        .. Enumerable.Range(0, periods)
            .Select(_ => _plan.Next(_allocated += (long)(allocating * Megabyte), committed * Megabyte, alive * Megabyte))
            .Where(chore => chore != HeapChore.None),
    ];
}
