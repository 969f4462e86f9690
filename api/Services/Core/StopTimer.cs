using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// Times all tries to stop one resource. A stop has failed only if it was called and has used its whole timeout, in time that the
/// machine ran (L8).
/// </summary>
internal sealed class StopTimer(SupervisorMutations mutations)
{
    /// <summary>The supervisor steps several times a second, so a longer gap was a pause.</summary>
    private static readonly TimeSpan s_longestStep = TimeSpan.FromSeconds(1);

    private MonotonicTime _now;
    private TimeSpan? _left;

    /// <summary>The probe after a stop has the stop's time, because a check may just have been too slow for its own.</summary>
    public static ResourceSpec ForProbe(ResourceSpec resource) =>
        resource.StopTimeoutMs > resource.CheckTimeoutMs ? resource with { CheckTimeoutMs = resource.StopTimeoutMs } : resource;

    public void Advance(MonotonicTime now)
    {
        TimeSpan step = now - _now < s_longestStep ? now - _now : s_longestStep;
        if (Mutants.IsOn(mutations, SupervisorMutations.CountPauseAgainstStop))
        {
            step = now - _now;
        }

        _left -= step;
        _now = now;
    }

    /// <summary>A further try does not start it again.</summary>
    public void Start(ResourceSpec resource) =>
        _left ??= TimeSpan.FromMilliseconds(ServiceRules.WithTimeouts(resource, null).StopTimeoutMs ?? 0);

    public void Reset() => _left = null;

    /// <summary>Takes the result of a stop, or of the probe after it.</summary>
    /// <returns>What it means if the result is not the wanted one.</returns>
    public StopSetback Take(ResourceAction action, ResourceResult result)
    {
        StopSetback setback = result switch
        {
            { WasCalled: false } => StopSetback.NotCalled,
            { Outcome: ResourceOutcome.TimedOut } when action == ResourceAction.Stop => StopSetback.Failed,
            { Outcome: ResourceOutcome.TimedOut or ResourceOutcome.NotRunning } => StopSetback.Unconfirmed,
            _ => _left > TimeSpan.Zero ? StopSetback.HasTimeLeft : StopSetback.Failed,
        };
        if (setback is StopSetback.NotCalled or StopSetback.Unconfirmed)
        {
            Reset();
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.FenceAtFirstFailedStop) && setback == StopSetback.HasTimeLeft)
        {
            return StopSetback.Failed;
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.FenceForSlowProbe) && result.Outcome == ResourceOutcome.TimedOut)
        {
            return StopSetback.Failed;
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.FenceForUncalledStop) && !result.WasCalled)
        {
            return StopSetback.Failed;
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.FenceForLeftover) && result.Leftover is not null)
        {
            return StopSetback.Failed;
        }

        return setback;
    }
}

/// <summary>Why a resource does not count as stopped yet. All but the first block the service; only the last may fence.</summary>
internal enum StopSetback
{
    HasTimeLeft,
    NotCalled,

    /// <summary>The stop has succeeded, but the probe hangs, or the kernel has a leftover.</summary>
    Unconfirmed,
    Failed,
}
