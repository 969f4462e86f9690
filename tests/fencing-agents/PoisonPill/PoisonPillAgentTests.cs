using Cluster.Fencing.Watchdog;

namespace Cluster.Fencing.PoisonPill.Tests;

public sealed class PoisonPillAgentTests
{
    // max(lease 0.77 s, 1.1 × 3 s) + 1.1 × (3 × 5 s - 1 s) + 1 s; the target writes 10 s, as the first release does
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(19.7);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_pill_stops_the_target_and_counts_when_its_time_is_over(int devices)
    {
        var world = new PillWorld(devices);
        using PillWatcher watcher = Ready(world);
        Task<FenceResult> off = world.Off();
        await Eventually.Holds(() => world.Standing() > devices / 2, "the pill to stand on a majority");
        PillWorld.Look(watcher);
        Assert.Equal([PillAction.Reset], world.Stops);
        Assert.False(off.IsCompleted);

        FenceResult result = await world.RunAsync(off);

        Assert.Equal((true, FenceEvidence.SelfFenced), (result.Succeeded, result.Evidence));
        Assert.True(world.Now >= s_wait, $"it counted at {world.Now}");
    }

    [Fact]
    public async Task A_target_that_hangs_is_waited_for_as_long()
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = Ready(world);

        FenceResult result = await world.RunAsync(world.Off());

        Assert.True(result.Succeeded);
        Assert.InRange(world.Now, s_wait, s_wait + TimeSpan.FromSeconds(2));
    }

    [Fact]
    public async Task Two_of_three_devices_are_enough()
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = Ready(world);
        world.Disks[0].IsLost = true;

        Assert.True((await world.RunAsync(world.Off())).Succeeded);
    }

    [Fact]
    public async Task One_of_three_devices_is_not_enough_and_says_what_is_wrong_with_the_others()
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = Ready(world);
        world.Disks[0].IsLost = true;
        world.Disks[1].IsLost = true;

        FenceResult result = await world.RunAsync(world.Off());

        Assert.Equal((false, FenceEvidence.None, FenceFailure.Unreachable), (result.Succeeded, result.Evidence, result.Failure));
        Assert.Contains("/dev/pill1", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_device_that_hangs_holds_nobody_up_when_the_others_are_a_majority()
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = Ready(world);
        world.Disks[2].Hangs = true;

        Assert.True((await world.RunAsync(world.Off())).Succeeded);
        world.Disks[2].Hangs = false;
    }

    [Fact]
    public async Task Devices_that_all_hang_end_the_attempt_by_its_deadline()
    {
        var world = new PillWorld(2);
        using PillWatcher watcher = Ready(world);
        world.Disks[1].Hangs = true;

        FenceResult result = await world.RunAsync(world.Off());

        Assert.Equal((false, FenceFailure.TimedOut), (result.Succeeded, result.Failure));
        Assert.Contains("1 of the devices did not answer", result.Detail, StringComparison.Ordinal);
        world.Disks[1].Hangs = false;
    }

    [Fact]
    public async Task A_slow_device_shortens_no_wait()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = Ready(world);
        world.Disks[0].Hangs = true;
        Task<FenceResult> off = world.Off(deadline: TimeSpan.FromSeconds(40));
        await Eventually.Holds(() => world.Time.Waiting > 0, "the agent to wait for the device");
        world.Time.Advance(TimeSpan.FromSeconds(8));
        world.Disks[0].Hangs = false;
        await Eventually.Holds(() => world.Standing() == 1, "the pill to stand");

        Assert.True((await world.RunAsync(off)).Succeeded);
        Assert.True(world.Now >= TimeSpan.FromSeconds(8) + s_wait, $"it counted at {world.Now}");
    }

    [Fact]
    public async Task A_target_that_said_nothing_on_the_devices_is_never_taken_for_stopped()
    {
        var world = new PillWorld(3);

        FenceResult result = await world.RunAsync(world.Off());

        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("configure poisonPill and watchdog on n2", result.Detail, StringComparison.Ordinal);
        Assert.Equal(0, world.Standing());
    }

    [Fact]
    public async Task What_another_life_said_does_not_count()
    {
        var world = new PillWorld(1);
        world.Present = PillWorld.Life - 1;
        using PillWatcher watcher = Ready(world);

        Assert.Equal(FenceFailure.Configuration, (await world.RunAsync(world.Off())).Failure);
    }

    [Fact]
    public async Task A_target_whose_watchdog_has_become_exposed_is_never_taken_for_stopped()
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = Ready(world);
        watcher.Announce(ExposedGuard.Announce(WatchdogExposure.OpenedBySystemd, TimeSpan.Zero));
        PillWorld.Look(watcher);

        FenceResult result = await world.RunAsync(world.Off());

        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("RebootWatchdogSec", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_target_without_a_watchdog_is_never_taken_for_stopped()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = world.Watch(guard: TimeSpan.Zero);
        PillWorld.Look(watcher);

        FenceResult result = await world.RunAsync(world.Off());

        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("reports no watchdog", result.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(16, 10, "set fencing.attemptDeadline to at least 22 s")]
    [InlineData(20, 0, "reports no watchdog")]
    [InlineData(20, 10, "watches for pills on 1 of 1")]
    public async Task A_probe_finds_what_would_keep_an_attempt_from_waiting_the_pill_out(int deadline, int guard, string words)
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = world.Watch(guard: TimeSpan.FromSeconds(guard));
        PillWorld.Look(watcher);
        var request = new ProbeRequest("n2", TimeSpan.FromSeconds(5))
        {
            SelfFencing = PillWorld.Known,
            OffWithin = TimeSpan.FromSeconds(deadline),
        };

        FenceProbe probe = await world.Agent().ProbeAsync(request, CancellationToken.None);

        Assert.Equal((deadline == 20 && guard > 0, PowerState.Unknown), (probe.IsSound, probe.Power));
        Assert.Contains(words, probe.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_attempt_that_is_too_short_leaves_no_pill()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = Ready(world);

        FenceResult result = await world.RunAsync(world.Off(deadline: TimeSpan.FromSeconds(15)));

        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("set fencing.attemptDeadline to at least", result.Detail, StringComparison.Ordinal);
        Assert.Equal(0, world.Standing());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pill_that_did_not_stand_there_all_the_time_proves_nothing(bool overwritten)
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = Ready(world);
        byte[][] before = [.. world.Disks.Select(disk => disk.Snapshot())];
        Task<FenceResult> off = world.Off();
        await Eventually.Holds(() => world.Standing() == 3, "the pill to stand everywhere");
        for (int disk = 0; disk < 2; disk++)
        {
            if (overwritten)
            {
                // A sender that was held up leaves its old message late.
                world.Leave(world.Disks[disk], PillWorld.Life - 1, sequence: 1);
            }
            else
            {
                world.Disks[disk].Restore(before[disk]);
            }
        }

        FenceResult result = await world.RunAsync(off);

        Assert.Equal((false, FenceEvidence.None, FenceFailure.Device), (result.Succeeded, result.Evidence, result.Failure));
        Assert.Contains("may have been missed", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stall_of_the_test_uses_none_of_the_attempts_time()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = Ready(world);
        world.Disks[0].BeforeWrite = () => Thread.Sleep(1_000);

        Assert.True((await world.RunAsync(world.Off())).Succeeded);
    }

    [Fact]
    public async Task A_device_that_does_not_hold_what_was_written_counts_for_nothing()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = Ready(world);
        world.Disks[0].ForgetsWrites = true;

        FenceResult result = await world.RunAsync(world.Off());

        Assert.Equal((false, FenceFailure.Device), (result.Succeeded, result.Failure));
    }

    [Fact]
    public async Task A_sender_that_is_cut_off_while_it_writes_proves_nothing_and_the_next_one_succeeds()
    {
        // Its only write is cut in the middle.
        var world = new PillWorld(1);
        using PillWatcher watcher = Ready(world);
        world.Disks[0].WritesLeft = 0;
        Assert.False((await world.RunAsync(world.Off())).Succeeded);

        world.Disks[0].IsLost = false;
        world.Disks[0].WritesLeft = null;
        world.Time.Advance(TimeSpan.FromSeconds(4));
        PillWorld.Look(watcher);
        Assert.Equal((false, false), (watcher.IsPoisoned, watcher.ReadsMajority(world.Now)));

        Task<FenceResult> again = world.Off();
        await Eventually.Holds(() => world.Standing() == 1, "the pill to stand");
        PillWorld.Look(watcher);
        Assert.True(watcher.IsPoisoned);
        Assert.True((await world.RunAsync(again)).Succeeded);
    }

    [Fact]
    public async Task A_node_that_is_cut_off_while_it_says_who_it_is_is_not_taken_for_guarded()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = world.Watch();
        world.Disks[0].WritesLeft = 0;
        PillWorld.Look(watcher);
        world.Disks[0].IsLost = false;
        world.Disks[0].WritesLeft = null;
        Assert.Equal(FenceFailure.Configuration, (await world.RunAsync(world.Off())).Failure);

        // It comes through the next time, and is believed.
        PillWorld.Look(watcher);
        Assert.True((await world.RunAsync(world.Off())).Succeeded);
    }

    [Fact]
    public async Task A_pill_for_a_former_life_does_not_touch_the_next()
    {
        var world = new PillWorld(3);
        PillWatcher first = Ready(world);
        Assert.True((await world.RunAsync(world.Off())).Succeeded);
        first.Dispose();

        world.Present = 40;
        using PillWatcher next = Ready(world);
        PillWorld.Look(next);
        Assert.Equal((false, true), (next.IsPoisoned, next.ReadsMajority(world.Now)));
        Assert.Equal(FenceFailure.Configuration, (await world.RunAsync(world.Off())).Failure);
        Assert.True((await world.RunAsync(world.Off(known: PillWorld.Known with { Life = 40 }))).Succeeded);
    }

    [Fact]
    public async Task The_devices_of_another_cluster_are_not_written()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = Ready(world);
        int writes = world.Disks[0].Writes;

        FenceResult result = await world.RunAsync(world.Off(world.Agent(cluster: "other")));

        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Equal(writes, world.Disks[0].Writes);
    }

    [Fact]
    public async Task A_probe_tells_whether_the_target_looks_for_pills()
    {
        var world = new PillWorld(3);
        IFenceAgent agent = world.Agent();
        Assert.Equal(FenceFailure.Configuration, (await agent.ProbeAsync(new ProbeRequest("n2", TimeSpan.FromSeconds(5)), CancellationToken.None)).Failure);

        using PillWatcher watcher = Ready(world);
        Assert.True((await agent.ProbeAsync(new ProbeRequest("n2", TimeSpan.FromSeconds(5)), CancellationToken.None)).IsSound);
        world.Disks[0].IsLost = world.Disks[1].IsLost = true;
        FenceProbe probe = await agent.ProbeAsync(new ProbeRequest("n2", TimeSpan.FromSeconds(5)), CancellationToken.None);
        Assert.Equal((false, ProbeVerdict.Bad, FenceFailure.Unreachable), (probe.IsSound, probe.Reach, probe.Failure));
        Assert.Empty(world.Stops);
        Assert.Equal(0, world.Standing());
    }

    [Fact]
    public async Task The_devices_name_the_nodes_that_look_at_them()
    {
        var world = new PillWorld(1);
        using PillWatcher watcher = Ready(world);
        IFenceAgent agent = world.Agent();
        Assert.Equal("n2", Assert.Single((await agent.ListAsync(TimeSpan.FromSeconds(5), CancellationToken.None)).Targets).Plug);
    }

    [Fact]
    public async Task Any_majority_of_the_devices_lists_the_nodes()
    {
        var world = new PillWorld(3);
        using PillWatcher watcher = Ready(world);
        IFenceAgent agent = world.Agent();
        world.Disks[0].IsLost = true;
        Assert.Equal("n2", Assert.Single((await agent.ListAsync(TimeSpan.FromSeconds(30), CancellationToken.None)).Targets).Plug);
        world.Disks[1].IsLost = true;
        Assert.Equal(FenceFailure.Unreachable, (await agent.ListAsync(TimeSpan.FromSeconds(30), CancellationToken.None)).Failure);
    }

    [Theory]
    [InlineData("", "devices")]
    [InlineData("sda", "devices")]
    [InlineData("/a,/a", "devices")]
    [InlineData("/a,/b,/c,/d", "devices")]
    public void Devices_that_make_no_sense_are_an_error_that_names_the_parameter(string devices, string parameter)
    {
        var device = new FenceDevice("pill", "poison-pill", ["n2"], new Dictionary<string, string> { ["devices"] = devices });
        Assert.Contains($"Fence device 'pill': parameter '{parameter}'", Assert.Throws<FenceConfigurationException>(() => PillOptions.From(device)).Message, StringComparison.Ordinal);
    }

    private static PillWatcher Ready(PillWorld world)
    {
        PillWatcher watcher = world.Watch();
        PillWorld.Look(watcher);
        return watcher;
    }
}
