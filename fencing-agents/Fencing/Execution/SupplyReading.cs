namespace Cluster.Fencing;

/// <summary>Reads each supply of a target by itself: an agent's answer for several plugs hides one that is off (S9).</summary>
internal static class SupplyReading
{
    /// <summary>Runs the request; a status request for several plugs is run once for each.</summary>
    public static async Task<FenceResult> ExecuteAsync(IFenceAgent agent, FenceRequest request, CancellationToken cancellation)
    {
        if (request.Action != FenceAction.Status || request.Plugs.Count < 2)
        {
            return await agent.ExecuteAsync(request, cancellation).ConfigureAwait(false);
        }

        var deadline = new Deadline(request.Deadline);
        var readings = new List<FenceResult>();
        foreach (var plug in request.Plugs)
        {
            var remaining = deadline.Remaining;
            if (remaining <= TimeSpan.Zero)
            {
                return FenceResult.Failed(FenceFailure.TimedOut, $"No time was left to read plug '{plug}' of {request.Target}.");
            }

            var one = request with { Plugs = [plug], Deadline = remaining };
            var reading = await agent.ExecuteAsync(one, cancellation).ConfigureAwait(false);
            if (!reading.Succeeded)
            {
                return reading;
            }

            readings.Add(reading with { Detail = $"Plug '{plug}': {reading.Detail}" });
        }

        var anyOff = readings.Exists(reading => reading.Power == PowerState.Off || reading.HasSupplyOff);
        var anyOn = readings.Exists(reading => reading.Power == PowerState.On);
        var anyUnknown = readings.Exists(reading => reading.Power == PowerState.Unknown);

        // "On" without HasSupplyOff promises that every supply was seen on.
        var power = anyOn && (anyOff || !anyUnknown) ? PowerState.On : anyUnknown ? PowerState.Unknown : PowerState.Off;
        var detail = string.Join(' ', readings.Select(reading => reading.Detail));
        return FenceResult.Done(power, detail) with { HasSupplyOff = anyOn && anyOff };
    }
}
