namespace Cluster.Fencing.Manual;

/// <summary>Tells a person what to do. It ends at once, whatever the deadline: nothing is gained by waiting here for somebody.</summary>
internal sealed class ManualAgent(string instructions) : IFenceAgent
{
    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var result = request.Action switch
        {
            FenceAction.Off => FenceResult.Failed(
                FenceFailure.NeedsHuman,
                $"{request.Target} is fenced manually. Stop it by hand ({(instructions.Length > 0 ? instructions : "switch its power off")}), check that it is off, "
                + $"and only then confirm it: clusterctl confirm {request.Target} --who YOUR-NAME."),
            FenceAction.On => FenceResult.Failed(
                FenceFailure.NeedsHuman,
                $"The manual agent can't switch {request.Target} on. Start it by hand."),
            _ => FenceResult.Done(PowerState.Unknown, $"{request.Target} is fenced manually, so its power state can't be read."),
        };
        return Task.FromResult(result);
    }

    /// <summary>There is nothing that could be found out, and nothing that could be broken.</summary>
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) => Task.FromResult(new FenceProbe(
        ProbeVerdict.Unknown,
        ProbeVerdict.Unknown,
        ProbeVerdict.Unknown,
        ProbeVerdict.Unknown,
        PowerState.Unknown,
        "",
        FenceFailure.None,
        $"{request.Target} is fenced manually, so there is no device to check."));

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
