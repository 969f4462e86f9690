using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.FenceNames;

/// <summary>How long an operation may take at most. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
public class TimeNameTests
{
    [Fact]
    public void Each_device_has_its_own_time_and_the_plan_is_their_sum__custom_timeout_1()
    {
        DeviceRack rack = new();
        rack.Fails("false1").Works("true1", device => (device.Level, device.OffTimeoutMs) = (2, 1000)).Fails("false2", device => (device.Level, device.OffTimeoutMs) = (3, 4000));

        AssertTakes(rack, rack.Fencing.Driver.Node.Settings.Fencing.AttemptDeadline, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4));
    }

    [Fact]
    public void Each_level_has_the_longest_time_of_its_devices_and_the_plan_is_their_sum__custom_timeout_2()
    {
        DeviceRack rack = new();
        rack.Fails("false1").Works("true1", device => device.OffTimeoutMs = 1000).Works("true2", device => device.OffTimeoutMs = 2000).Fails("false2", device => device.OffTimeoutMs = 3_600_000)
            .Arrange((1, "false1"), (2, "true1 true2"), (3, "false2"));

        AssertTakes(rack, rack.Fencing.Driver.Node.Settings.Fencing.AttemptDeadline, TimeSpan.FromSeconds(2), TimeSpan.FromHours(1));
    }

    private static void AssertTakes(DeviceRack rack, params TimeSpan[] steps)
    {
        NodeDriver driver = rack.Fencing.Driver;
        FencePlan plan = new FencePlanner(rack.State, driver.Node.Settings, new NodeId(1)).Plan(rack.State.FindNode("n3")!, FenceKind.Off);
        Assert.Equal(steps, plan.Steps.Select(step => step.Deadline));
        Assert.Equal(driver.Timing.LeaseBound + steps.Aggregate(TimeSpan.Zero, (sum, step) => sum + step), plan.WorstCase);

        rack.Fence();

        Assert.Equal(
            steps.Take(rack.Fencing.Operation.Attempts.Count).Select(step => (uint)step.TotalMilliseconds), rack.Fencing.Operation.Attempts.Select(attempt => attempt.DeadlineMs));
        Assert.Equal(2, rack.Fencing.Operation.Attempts.Count);
    }
}
