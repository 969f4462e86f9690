using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What the plan foretells, and that the leader orders exactly that.</summary>
public class FencePlanTests
{
    private static readonly string[] s_devices = ["bmc", "pdu-a", "pdu-b", "san"];

    [Theory]
    [InlineData(1u, "")]
    [InlineData(2u, "2:bmc+")]
    [InlineData(3u, "2:bmc+ 1:bmc-")]
    [InlineData(4u, "1:bmc- 2:bmc- 2:pdu-a+ 2:pdu-b+")]
    [InlineData(5u, "1:bmc+ 1:pdu-a+ 1:pdu-b+ 1:san- 2:bmc+ 2:pdu-a- 2:pdu-b+ 2:san+")]
    public void Execution_equals_the_plan(uint delay, string reports)
    {
        NodeDriver driver = Configured(delay, reports);
        NodeRecord target = driver.Node.State.FindNode(new NodeId(3))!;
        FencePlan plan = new FencePlanner(driver.Node.State, driver.Node.Settings, new NodeId(1)).Plan(target, FenceKind.Reboot);
        Assert.Equal(3, plan.Steps.Count);

        // Every level fails in turn, then the next round's first level has its effect.
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(50), () => DetectorTests.KeepAlive(driver, 2));
        for (int i = 0; i < plan.Steps.Count; i++)
        {
            FenceAttempt attempt = Running(driver, i + 1);
            AssertIs(plan.Steps[i], attempt);
            End(driver, attempt, succeeded: i == plan.Steps.Count - 1);
            driver.Run(TimeSpan.FromMilliseconds(20), () => DetectorTests.KeepAlive(driver, 2));
        }

        AssertIs(plan.Then[^1], Running(driver, plan.Steps.Count + 1));
    }

    [Fact]
    public void The_worst_case_is_the_sum_of_what_every_level_may_take()
    {
        NodeDriver driver = Configured(delay: 700, "");
        FencePlan plan = new FencePlanner(driver.Node.State, driver.Node.Settings, new NodeId(1)).Plan(driver.Node.State.FindNode(new NodeId(3))!, FenceKind.Off);

        // Level 1: delay up to 900 ms and the device's own 4 s; levels 2 and 3: the attempt deadline; before it the lease of a node that is up.
        TimeSpan deadline = driver.Node.Settings.Fencing.AttemptDeadline;
        Assert.Equal(driver.Timing.LeaseBound, plan.WaitBefore);
        Assert.Equal(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(900) + TimeSpan.FromSeconds(4) + deadline + deadline, plan.WorstCase);
        Assert.Empty(plan.Then);
        Assert.Empty(plan.Obstacles);
    }

    [Fact]
    public void What_stands_in_the_way_is_said()
    {
        NodeDriver driver = Configured(0, "");
        FencePlanner planner = new(driver.Node.State, driver.Node.Settings, NodeId.None);
        NodeRecord target = driver.Node.State.FindNode(new NodeId(3))!;
        Assert.Contains(planner.Plan(target, FenceKind.Off).Obstacles, obstacle => obstacle.Contains("no leader", StringComparison.Ordinal));

        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 2, Kind = FenceKind.Off, Reason = "test", Requester = "ann" } });
        planner = new FencePlanner(driver.Node.State, driver.Node.Settings, new NodeId(1));
        Assert.Contains(planner.Plan(target, FenceKind.Off).Obstacles, obstacle => obstacle.Contains("no majority", StringComparison.Ordinal));
        Assert.Contains(
            planner.Plan(driver.Node.State.FindNode(new NodeId(2))!, FenceKind.Off).Obstacles, obstacle => obstacle.Contains("already in progress", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_of_which_a_human_said_less_than_a_group_demands_can_still_be_stopped()
    {
        NodeDriver driver = Configured(0, "");
        ulong life = driver.Node.State.FindNode(new NodeId(3))!.Incarnation.Value;
        GroupJoin join = new() { Group = "locks", Node = 3, Incarnation = life, Nonce = 1, Endpoint = "e", RequiredEvidence = Evidence.ObservedOff, ProcessId = 1 };
        driver.Commit(new Command { NodeConfigure = new NodeConfigure { Node = 3, Maintenance = true, Who = "ann" } });
        driver.Commit(new Command { GroupJoin = join });
        driver.Commit(new Command { NodeDown = new NodeDown { Node = 3, Incarnation = life, Reason = "silent", FenceKind = FenceKind.Reboot } });
        driver.Commit(new Command { FenceConfirm = new FenceConfirm { Node = 3, Who = "ann" } });

        NodeRecord target = driver.Node.State.FindNode(new NodeId(3))!;
        Assert.Equal(NodeLifeState.Fenced, target.State);
        Assert.Empty(new FencePlanner(driver.Node.State, driver.Node.Settings, new NodeId(1)).Plan(target, FenceKind.Off).Obstacles);
        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 3, Kind = FenceKind.Off, Reason = "test", Requester = "ann" } });
        Assert.Single(driver.Node.State.OpenOperations);
    }

    [Fact]
    public void A_node_that_no_device_names_waits_for_a_humans_word()
    {
        NodeDriver driver = Configured(0, "");
        FencePlan plan = new FencePlanner(driver.Node.State, driver.Node.Settings, new NodeId(1)).Plan(driver.Node.State.FindNode(new NodeId(1))!, FenceKind.Off);
        Assert.False(plan.IsPossible);
        Assert.Contains(plan.Obstacles, obstacle => obstacle.Contains("only an operator could confirm", StringComparison.Ordinal));
    }

    private static NodeDriver Configured(uint delay, string reports)
    {
        NodeDriver driver = DetectorTests.ThreeUp(out _, out _);
        driver.Commit(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Fencing } });
        Assert.Equal(FeatureLevels.Understood, driver.Node.State.FeatureLevel);
        foreach (string name in s_devices)
        {
            FenceDeviceConfig device = StateDriver.Device(name, "n3");
            if (name == "bmc")
            {
                (device.DelayBaseMs, device.DelayMaxMs, device.OffTimeoutMs) = (delay, delay == 0 ? 0 : delay + 200, 4000);
            }

            driver.Commit(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });
        }

        TopologyConfigure topology = new() { Who = "ann" };
        topology.Levels.AddRange([StateDriver.Level(1, "n3", "bmc"), StateDriver.Level(2, "n3", "pdu-a", "pdu-b"), StateDriver.Level(5, "n3", "san")]);
        driver.Commit(new Command { TopologyConfigure = topology });
        foreach (string report in reports.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            uint reporter = (uint)(report[0] - '0');
            PathState path = new()
            {
                Device = report[2..^1],
                DeviceVersion = driver.Node.State.Topology.FindDevice(report[2..^1])!.Version,
                Target = "n3",
                Verdict = report[^1] == '+' ? PathVerdict.PathSound : PathVerdict.PathBroken,
            };
            PathReport command = new() { Node = reporter, Incarnation = driver.Node.State.FindNode(new NodeId(reporter))!.Incarnation.Value };
            command.Paths.Add(path);
            driver.Commit(new Command { PathReport = command });
        }

        return driver;
    }

    private static FenceAttempt Running(NodeDriver driver, int number)
    {
        FenceAttempt attempt = driver.Node.State.OpenOperations.Single().Attempts[^1];
        Assert.Equal((uint)number, attempt.Number);
        return attempt;
    }

    private static void AssertIs(FencePlanStep step, FenceAttempt attempt)
    {
        Assert.Equal(
            (step.Action, step.Level.Number, string.Join('+', step.Level.Devices), step.Executor!.Id),
            (attempt.Action, attempt.Level, string.Join('+', attempt.Devices), attempt.Executor));
        Assert.Equal((uint)step.Deadline.TotalMilliseconds, attempt.DeadlineMs);
        Assert.InRange(attempt.DelayMs, (uint)step.DelayLeast.TotalMilliseconds, (uint)step.DelayMost.TotalMilliseconds);
    }

    private static void End(NodeDriver driver, FenceAttempt attempt, bool succeeded) => driver.Commit(new Command
    {
        FenceAttemptEnd = new FenceAttemptEnd
        {
            Operation = driver.Node.State.OpenOperations.Single().Id.Value,
            Attempt = attempt.Number,
            Succeeded = succeeded,
            Evidence = succeeded ? Evidence.ObservedOff : Evidence.None,
            Failure = succeeded ? "" : "unreachable",
        },
    });
}
