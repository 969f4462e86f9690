namespace Cluster.Fencing;

/// <summary>A probe that is sure to cover the power of every supply, whatever the agent's own probe leaves out.</summary>
internal static class PowerProbe
{
    public static async Task<FenceProbe> RunAsync(IFenceAgent agent, ProbeRequest request, CancellationToken cancellation)
    {
        var deadline = new Deadline(request.Deadline);
        var probe = await agent.ProbeAsync(request, cancellation).ConfigureAwait(false);
        var isAnyOff = probe.Power == PowerState.Off || probe.HasSupplyOff;
        if (!probe.IsSound || isAnyOff || (probe.Power == PowerState.On && request.Plugs.Count <= 1))
        {
            return probe;
        }

        var status = new FenceRequest(request.Target, FenceAction.Status, deadline.Remaining) { Plugs = request.Plugs };
        var result = deadline.Passed
            ? FenceResult.Failed(FenceFailure.TimedOut, "The time ran out before the power was read. Raise --status-timeout.")
            : await SupplyReading.ExecuteAsync(agent, status, cancellation).ConfigureAwait(false);
        return result.Succeeded
            ? probe with { Power = result.Power, HasSupplyOff = result.HasSupplyOff }
            : FenceProbe.From(result);
    }
}
