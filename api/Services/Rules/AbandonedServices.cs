using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Supervision;

/// <summary>When a holder without a supervisor is worth a fence: its service is stuck, and could run elsewhere (L8).</summary>
public static class AbandonedServices
{
    /// <summary>The time that the unfinished start or stop could have taken; null if the holder is not to be fenced.</summary>
    public static TimeSpan? TimeoutOf(ClusterState state, string name)
    {
        if (ServiceProjection.Only(state, name) is not { Services: [{ Node: { } holder, Definition: var wish } service] } list)
        {
            return null;
        }

        bool isWorthFence = wish is { Enabled: true, Unmanaged: not true, Spec.OnStopFailure: not StopFailurePolicy.Block }
            && ServicePlacement.ReportOf(service, holder)?.Condition
                is { Phase: ServicePhase.Starting or ServicePhase.Stopping, Retrying: not true, Unmanaged: not true }
            && ServicePlacement.CopyBeside(service, holder) is null
            && FenceBenefit.Helps(list, service);
        return isWorthFence ? TimeSpan.FromMilliseconds(wish.Spec.Resources!.Sum(LongestMs)) : null;
    }

    private static long LongestMs(ResourceSpec resource)
    {
        ResourceSpec timed = ServiceRules.WithTimeouts(resource, null);
        return Math.Max(timed.StartTimeoutMs ?? 0, timed.StopTimeoutMs ?? 0) + (StopTimer.ForProbe(timed).CheckTimeoutMs ?? 0);
    }
}
