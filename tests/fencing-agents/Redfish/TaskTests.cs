using Cluster.Fencing.Tests;

namespace Cluster.Fencing.Redfish.Tests;

public sealed class TaskTests : RedfishTest
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task An_order_that_becomes_a_task_is_followed(bool taskForMonitor, int retryAfterSeconds)
    {
        await StartAsync();
        Faults.MakesTasks = true;
        Faults.TaskTakes = TimeSpan.FromMilliseconds(400);
        Faults.ShowsTaskForMonitor = taskForMonitor;
        Faults.RetryAfterSeconds = retryAfterSeconds;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
        Assert.Single(Service.Orders);
    }

    [Fact]
    public async Task Where_the_task_is_is_looked_up_here_whatever_host_it_names()
    {
        await StartAsync();
        Faults.MakesTasks = true;
        Faults.TaskTakes = TimeSpan.FromMilliseconds(300);
        Faults.LocationOrigin = "https://idrac-1.example.org:9";
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
        Assert.Contains("GET /redfish/v1/TaskService/TaskMonitors/1", Service.Requests);
        await NoSessionIsLeft();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_task_that_fails_is_tried_once_more(bool taskForMonitor)
    {
        await StartAsync();
        Faults.MakesTasks = true;
        Faults.TasksThatFail = 1;
        Faults.ShowsTaskForMonitor = taskForMonitor;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
        Assert.Equal(2, Service.Orders.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_tasks_that_fail_are_a_failure_long_before_the_deadline(bool taskForMonitor)
    {
        await StartAsync();
        Faults.MakesTasks = true;
        Faults.TasksThatFail = 5;
        Faults.ShowsTaskForMonitor = taskForMonitor;
        HasFailed(await Device().RunAsync(FenceAction.Off, TimeSpan.FromMinutes(5)), FenceFailure.Device, "task", "GeneralError");
        Assert.Equal(2, Service.Orders.Count);
    }

    [Fact]
    public async Task A_task_that_never_ends_is_a_failure_at_the_deadline_and_its_state_is_told()
    {
        await StartAsync();
        Faults.MakesTasks = true;
        Faults.TasksNeverEnd = true;
        HasFailed(await Device().RunAsync(FenceAction.Off, ShortDeadline.Length), FenceFailure.StillOn, "task reports Running");
    }

    [Fact]
    public async Task A_task_that_says_completed_is_no_evidence()
    {
        await StartAsync();
        Faults.MakesTasks = true;
        Faults.StaysOn = true;
        HasFailed(await Device().RunAsync(FenceAction.Off, ShortDeadline.Length), FenceFailure.StillOn);
        Assert.True(Power.IsOn());
    }

    [Fact]
    public async Task A_machine_that_is_off_needs_no_end_of_its_task()
    {
        await StartAsync();
        Faults.MakesTasks = true;
        Faults.TasksNeverEnd = true;
        var running = Device().RunAsync(FenceAction.Off);
        await Cluster.Tests.Support.Eventually.Holds(() => Service.Orders.Count > 0, "the order");
        Power.Set(false);
        IsObservedOff(await running);
    }
}
