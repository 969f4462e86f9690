namespace Cluster.Benchmarks.Torture;

/// <content>Work on the service. What the operator takes away for a while is given back, even after a failed step.</content>
internal sealed partial class Works
{
    // Longer than the interval of the checks, and than the pause before the first retry.
    private const int HandworkMs = 15_000;

    private Task<bool> RestartServiceAsync()
    {
        string? copy = room.Read().ServiceCopy;
        return TypeAsync($"service restart {Journal.Service} {Wait}", () =>
            terminal.Require(room.Read().ServiceCopy != copy, "the service was not started again"));
    }

    private async Task<bool> UnmanageAsync()
    {
        bool isLeftAlone = await terminal.TypeAsync($"clusterctl service unmanage {Journal.Service} {Wait}");
        if (isLeftAlone)
        {
            string? copy = room.Read().ServiceCopy;
            middle(0);
            await Task.Delay(HandworkMs);
            terminal.Require(room.Read().ServiceCopy == copy, "the service was started afterwards");
        }

        bool isHandedBack = await Room.WithinAsync(120, async () => await room.LeaderAsync() is { } leader
            && await terminal.TypeAsync(leader, $"clusterctl service manage {Journal.Service}"));
        return isLeftAlone && isHandedBack && await ServiceBecomesAsync("running");
    }

    private Task<bool> LoseConditionAsync()
    {
        string? copy = room.Read().ServiceCopy;
        room.Say($"{worked.Name} no longer meets the condition");
        worked.Flag("condition-unmet", true);
        middle(room.Plan.Draw("middle", 4000, 9000));
        return Room.WithinAsync(60, () => room.Read().ServiceCopy != copy);
    }

    private async Task<bool> FailEverywhereAsync()
    {
        BreakResource(true);
        bool hasFailed = await ServiceBecomesAsync("failed") && Middle();
        await Task.Delay(HandworkMs);
        BreakResource(false);
        return hasFailed && await ServiceBecomesAsync("running");
    }

    private void BreakResource(bool isBroken)
    {
        room.Say(isBroken ? "the service's resource fails everywhere" : "the resource works again");
        foreach (Machine machine in room.Machines)
        {
            machine.Flag("resource-broken", isBroken);
        }
    }

    private Task<bool> ServiceBecomesAsync(string state) => Room.WithinAsync(90, async () =>
        await room.LeaderAsync() is { } leader
        && await leader.RunAsync("clusterctl service list", TimeSpan.FromSeconds(10)) is { } list
        && list.Output.Contains($"{Journal.Service}  {state}", StringComparison.Ordinal));
}
