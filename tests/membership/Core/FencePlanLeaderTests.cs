using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What the plan foretells where the target leads, or is one of two, and that exactly that is done.</summary>
public sealed class FencePlanLeaderTests
{
    [Theory]
    [InlineData("", 2U, "2 3")]
    [InlineData("", 3U, "2 3")]
    [InlineData("3", 2U, "3")]
    [InlineData("3", 3U, "3")]
    public void The_leader_gives_up_leading_and_the_next_one_orders_what_its_plan_says(string sound, uint next, string executors)
    {
        NodeDriver driver = Leader(next);
        foreach (uint reporter in sound.Length > 0 ? [uint.Parse(sound, System.Globalization.CultureInfo.InvariantCulture)] : Array.Empty<uint>())
        {
            PathReport report = new() { Node = reporter, Incarnation = driver.Node.State.FindNode(new NodeId(reporter))!.Incarnation.Value };
            report.Paths.Add(new PathState { Device = "bmc", DeviceVersion = driver.Node.State.Topology.FindDevice("bmc")!.Version, Target = "n1", Verdict = PathVerdict.PathSound });
            driver.Commit(new Command { PathReport = report });
        }

        FencePlan plan = PlanFor(driver, 1);
        FencePlanStep step = Assert.Single(plan.Steps);
        Assert.Equal("2 3", string.Join(' ', plan.NextLeaders.Select(node => node.Id.Value)));
        Assert.Equal(executors, string.Join(' ', ((NodeRecord[])[step.Executor!, .. step.OtherExecutors]).Select(node => node.Id.Value)));
        Assert.Equal(driver.Timing.ElectionTimeoutMax + driver.Timing.LeaseBound, plan.WaitBefore);
        Assert.Null(plan.Standoff);

        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 1, Kind = FenceKind.Off, Reason = "test", Requester = "ann" } });
        Assert.True(driver.Log.Abdications > 0);
        Assert.Empty(driver.Orders);

        FenceAttempt attempt = UnderTheNext(driver, next);
        Assert.Equal(
            (step.Action, step.Level.Number, "bmc", executors.Contains(' ', StringComparison.Ordinal) ? new NodeId(next) : step.Executor!.Id),
            (attempt.Action, attempt.Level, string.Join('+', attempt.Devices), attempt.Executor));
        Assert.InRange(attempt.DelayMs, (uint)step.DelayLeast.TotalMilliseconds, (uint)step.DelayMost.TotalMilliseconds);
        Assert.Equal((uint)step.Deadline.TotalMilliseconds, attempt.DeadlineMs);
    }

    [Fact]
    public void A_leader_that_nobody_can_follow_leads_on_and_the_plan_says_so()
    {
        NodeDriver driver = Leader();
        foreach (uint node in new[] { 2U, 3U })
        {
            driver.Commit(new Command { NodeLeave = new NodeLeave { Node = node, Incarnation = driver.Node.State.FindNode(new NodeId(node))!.Incarnation.Value } });
        }

        FencePlan plan = PlanFor(driver, 1);
        Assert.Empty(plan.NextLeaders);
        Assert.Contains(plan.Obstacles, obstacle => obstacle.Contains("no other voter could take over", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1U, true)]
    [InlineData(2U, false)]
    public void One_of_two_goes_on_alone_when_and_how_the_plan_says(uint favoured, bool isFirst)
    {
        QuorumPolicy policy = TwoNodeTests.Two with { TwoNodeFavoured = new NodeId(favoured) };
        NodeDriver driver = TwoNodeTests.Pair(policy);
        foreach ((string name, int level) in new[] { ("bmc", 1), ("pdu", 2) })
        {
            FenceDeviceConfig device = StateDriver.Device(name, "n2");
            (device.Level, device.OffTimeoutMs) = (level, 4000);
            device.TargetDelays.Add(new TargetDelay { Target = "n2", DelayMs = 700 });
            driver.Commit(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });
        }

        driver.Hear(2);
        StandoffPlan plan = PlanFor(driver, 2).Standoff!;
        Assert.Equal((new NodeId(1), isFirst), (plan.By.Id, plan.HasFirstTurn));
        Assert.Equal(isFirst ? 0 : 4.94, plan.TurnDelay.TotalSeconds, 0.01);
        Assert.Equal(plan.Silence + plan.TurnDelay + TimeSpan.FromSeconds(0.7 + 4 + 4), plan.WorstCase);
        MonotonicTime silentSince = driver.Now;
        TwoNodeTests.Lose(driver);

        TimeSpan before = plan.Silence + plan.TurnDelay + plan.Steps[0].DelayLeast;
        driver.Run(before - TimeSpan.FromMilliseconds(30));
        Assert.Empty(driver.Orders);
        driver.Run(TimeSpan.FromMilliseconds(100));
        AssertIs(plan.Steps[0], Assert.Single(driver.Orders));
        driver.Node.AttemptFinished(default, driver.Orders[0].Attempt, ReplicatedFencing.Unreachable, driver.Now);
        driver.Run(TimeSpan.FromMilliseconds(100));
        AssertIs(plan.Steps[1], driver.Orders[^1]);
        driver.Node.AttemptFinished(default, driver.Orders[^1].Attempt, TwoNodeTests.Off, driver.Now);
        driver.Run(TimeSpan.FromMilliseconds(100));
        Assert.Equal([new NodeId(2)], driver.Log.WentAlone);
        Assert.True(driver.Now - silentSince < plan.WorstCase);
    }

    [Fact]
    public void Of_two_that_do_not_go_on_alone_neither_is_said_to()
    {
        NodeDriver driver = TwoNodeTests.Pair(new QuorumPolicy());
        FencePlan plan = PlanFor(driver, 2);
        Assert.Null(plan.Standoff);
        Assert.Contains(plan.Obstacles, obstacle => obstacle.Contains("no majority", StringComparison.Ordinal));
    }

    private static FencePlan PlanFor(NodeDriver driver, uint target) =>
        new FencePlanner(driver.Node.State, driver.Node.Settings, driver.Log.Status.Leader).Plan(driver.Node.State.FindNode(new NodeId(target))!, FenceKind.Off);

    private static void AssertIs(FencePlanStep step, FenceOrder order) => Assert.Equal(
        (step.Action, step.Level.Number, string.Join('+', step.Level.Devices), step.Deadline), (order.Action, order.Level, string.Join('+', order.Devices), order.Deadline));

    /// <summary>Node 1 leads three, and has a device that can stop it.</summary>
    private static NodeDriver Leader(uint next = 2)
    {
        NodeDriver driver = new();
        driver.Run(TimeSpan.FromMilliseconds(20));
        foreach (uint node in new[] { 2U, 3U })
        {
            // The next leader's process is the one that will be driven then.
            ulong nonce = node == next ? 42U : 100U;
            driver.Commit(new Command { NodeJoin = new NodeJoin { Node = node, Name = $"n{node}", Nonce = nonce, BootId = "boot-1", FeatureLevel = FeatureLevels.Understood } });
        }

        driver.Commit(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Fencing } });
        FenceDeviceConfig device = StateDriver.Device("bmc", "n1");
        (device.DelayBaseMs, device.DelayMaxMs, device.OffTimeoutMs) = (200, 300, 4000);
        driver.Commit(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });
        return driver;
    }

    /// <summary>What the next leader orders, which knows all that the former one had committed.</summary>
    private static FenceAttempt UnderTheNext(NodeDriver former, uint next)
    {
        NodeDriver driver = new(self: next, leads: false);
        driver.Restore(former.Node.State.AppliedIndex.Value, former.Node.State.Save());
        driver.Log.Lead(driver.Now, term: 2, self: next);
        MonotonicTime latest = driver.Now + driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(100);
        while (driver.Now < latest && driver.Node.State.OpenOperations.Single().Attempts.Count == 0)
        {
            NodeRecord third = driver.Node.State.FindNode(new NodeId(5 - next))!;
            driver.Run(TimeSpan.FromMilliseconds(10), () => driver.Receive(
                new LeaseRequest(third.Id, new NodeId(next), third.Incarnation, driver.Now, driver.Log.Status.Term)));
        }

        return Assert.Single(driver.Node.State.OpenOperations.Single().Attempts);
    }
}
