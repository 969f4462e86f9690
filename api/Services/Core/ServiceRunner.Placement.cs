using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <content>Whether the service is to run on this node, whether the node claims it, and what it leaves alone.</content>
internal sealed partial class ServiceRunner
{
    /// <summary>Each candidate leaves this long to each better one, whose supervisor may hang.</summary>
    private static readonly TimeSpan s_turn = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_freshProbe = TimeSpan.FromSeconds(2);

    private MonotonicTime? _freeSince;

    /// <summary>Whether this node does not hold the service, and leaves alone what it has found of it.</summary>
    public bool IsSparing { get; private set; }

    /// <summary>Whether the holder has not taken the service back from an operator yet, and may give way to a copy.</summary>
    private static bool IsHandedBack(ServiceDocument service) =>
        ServiceEdits.ReportOfHolder(service) is { Unmanaged: true } or { Empty: true };

    private StopReason ReasonToStop(ResourceChain chain, ServiceDocument service, Surroundings here)
    {
        bool holds = service.Node == here.Host.Name;
        bool takesServices = here.Host.TakesServices && !here.IsLeaving;
        if (Mutants.IsOn(mutations, SupervisorMutations.KeepServiceWhenDrained))
        {
            takesServices |= holds;
        }

        // The node may have claimed two such services at once. The first to start stays.
        bool hasRival = (!holds || IsIdle) && ServicePlacement.Rivals(here.List, service)
            .Any(rival => rival.Node == here.Host.Name
                ? !holds || !here.IsIdle(rival.Name)
                : IsIdle && ServicePlacement.IsSparedOn(rival, here.Host.Name));
        if (Mutants.IsOn(mutations, SupervisorMutations.IgnoreApart))
        {
            hasRival = false;
        }

        bool givesWay = holds && ((_failures.IsTrying && IsIdle) || IsEmptyHolder(chain, here))
            && service.Reports.Any(report => report.Node != here.Host.Name && report is { Current: true, Condition.Spared: true }
                && report.Condition.Revision == _revision);
        return holds switch
        {
            _ when !takesServices || !ServicePlacement.Allows(service, here.Host.Name) => StopReason.NodeExcluded,
            _ when IsLeftAlone(service, here) => StopReason.Unmanaged,
            _ when !service.Definition.Enabled => StopReason.Ordered,
            _ when _failures.StaysOut => StopReason.GaveUp,
            _ when Conditions.Yields || (holds && IsIdle && Conditions.BarsStart) => StopReason.Unmet,
            _ when hasRival => StopReason.Apart,
            _ when givesWay => StopReason.CopyElsewhere,
            true when IsIdle && here.HasRules && chain.Links.Any(link => link.IsUnfit)
                && ServicePlacement.HasRefuge(here.List, service, here.Host.Name) => StopReason.Moves,
            true when ServicePlacement.Successor(here.List, service, here.Host.Name) is not null => StopReason.Moves,
            false when service.Node is not null => StopReason.HeldElsewhere,
            _ => StopReason.None,
        };
    }

    /// <summary>Whether the holder was handed back a service of which nothing runs on it.</summary>
    private bool IsEmptyHolder(ResourceChain chain, Surroundings here) =>
        here.HasRules && AwaitsProbes && chain.IsProbed && !chain.Links.Any(link => link.IsVetted || link.HasLeftover);

    /// <summary>
    /// The one rule for what a node that does not hold the service leaves alone: all of an unmanaged service, a copy of a failed
    /// one, on which an operator is then at work, and a copy to which the holder may give way when the service is handed back.
    /// </summary>
    private bool Spares(ResourceChain chain, ServiceDocument service, Surroundings here, StopReason reason)
    {
        bool isUnderRepair = service.State == ServiceState.Failed;
        if (Mutants.IsOn(mutations, SupervisorMutations.StopWhatIsRepaired))
        {
            isUnderRepair = false;
        }

        bool mayInherit = reason == StopReason.HeldElsewhere && IsHandedBack(service);
        return IsLeftAlone(service, here)
            || (here.HasRules && chain.HasCopy && !MustStopAll(here) && (isUnderRepair || mayInherit));
    }

    private bool Claims(ResourceChain chain, ServiceDocument service, Surroundings here, StopReason reason)
    {
        bool isFree = service.Node is null && chain.IsProbed && Conditions.IsKnown;
        if (isFree && reason == StopReason.None && (!IsSparing || chain.IsWhole))
        {
            return IsOwnTurn(chain, service, here);
        }

        // The node takes back what it had to release in order to leave the cluster.
        _freeSince = null;
        return isFree && reason == StopReason.Unmanaged && here.HasRules && chain.HasCopy;
    }

    private bool IsOwnTurn(ResourceChain chain, ServiceDocument service, Surroundings here)
    {
        // The adoption of a whole copy starts nothing, so it does not wait for a dead node.
        bool awaitsChecks = ServicePlacement.Unchecked(here.List, service) is not null
            && (!chain.IsWhole || ServicePlacement.Unprobed(here.List, service, ServicePlacement.IsResponsive) is not null);
        if (Mutants.IsOn(mutations, SupervisorMutations.SkipSearchForCopies))
        {
            awaitsChecks = false;
        }

        if (awaitsChecks || !chain.IsStopped)
        {
            _freeSince = null;
            return !awaitsChecks && chain.MayBeAdopted;
        }

        List<string> nodes = _failures.IsTrying
            ? ServicePlacement.RetryOrder(here.List, service)
            : ServicePlacement.Candidates(here.List, service);
        bool mayClaim = ServicePlacement.CopyBeside(service, here.Host.Name) is null && !Conditions.BarsStart;
        int rank = mayClaim ? nodes.IndexOf(here.Host.Name) : -1;
        _freeSince = rank < 0 ? null : _freeSince ?? here.Now;

        // However many nodes there are, two tries are a turn apart.
        bool isDue = _freeSince is { } since && here.Now >= since + (s_turn * (_failures.IsTrying ? rank + 1 : rank));
        if (!isDue || !_failures.IsTrying || !here.HasRules)
        {
            return isDue;
        }

        // A try looks at its own node before the claim, because a holder may release only what it has stopped.
        if (!chain.IsStale && here.Now > _probedAt + s_freshProbe)
        {
            chain.LookAgain();
        }

        return !chain.IsStale;
    }
}
