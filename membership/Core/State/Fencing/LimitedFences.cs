using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Applies the limits of automatic fencing to a member that still works. An open operation ends its lease, so the request is
/// refused where an operation on a failed node would be held back.
/// </summary>
internal sealed class LimitedFences(StateContext context, SettingsTable settings, FenceLedger ledger, FenceHolds holds)
{
    /// <summary>Null if the request is not limited, or is within the limits.</summary>
    public CommandOutcome? Refuse(FenceOpen open, NodeRecord node)
    {
        string? reason = node switch
        {
            _ when !Applies(open) => null,
            not { State: NodeLifeState.Up, IsSuspect: false, IsRestarting: false, IsDraining: false } =>
                "it is silent, restarting or draining",
            _ when ledger.OpenOperations.Any(each => each.Hold != HoldCause.Kubelet) => "another fence operation is open",
            _ when node.FencesInARow >= settings.Values.Fencing.RebootsMax => "it has reached fencing.rebootsMax",

            // The limit grows for racks that fail, not for members that still work.
            _ when holds.CountAgainst(node.Id) >= settings.Values.Fencing.WindowMax =>
                "the cluster has reached fencing.windowMax",
            _ => null,
        };
        return reason is null ? null : context.Refused(OutcomeCode.WrongState, $"{node.Name} is not fenced: {reason}");
    }

    /// <summary>Counts the operation that the request has just opened.</summary>
    public void Count(FenceOpen open, FenceOperation operation)
    {
        if (Applies(open))
        {
            holds.CountInWindow(operation);
        }
    }

    private bool Applies(FenceOpen open) => open.Limited && context.FeatureLevel >= FeatureLevels.Tolerance;
}
