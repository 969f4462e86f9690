using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L8: the cluster fences a running node only for a named lock space, and no second one before that has been ready again. A held
/// fence costs its target nothing, and a silent node never waits for that reason.
/// </summary>
internal sealed class LastResortChecker(World world, FenceLog fences) : Checker(world)
{
    // By group: the node that it has cost since it was last ready.
    private readonly SortedDictionary<string, string> _victims = new(StringComparer.Ordinal);
    private readonly SortedSet<ulong> _condemned = [];

    public override string Rule => "L8";

    public override void FenceBegan(BegunFence fence)
    {
        _condemned.Add(fence.Opened.Incarnation);
        if (fence.Request is not { } request || fence.Index < fences.GatedFrom)
        {
            return;
        }

        if (fence.IsAutomatic && (request.Group.Length == 0 || request.Cause == FenceCause.Unspecified))
        {
            Fail($"{fence.Opened.Name} is to be fenced without a cause ({request.Reason})");
        }

        if (fence.IsAutomatic && _victims.TryGetValue(request.Group, out string? victim))
        {
            Fail($"group {request.Group} costs a second machine, {fence.Opened.Name}, and has not been ready since {victim}");
        }

        _victims[request.Group] = fence.Opened.Name;
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first ? clusterEvent : null)
        {
            case { GroupReady: { } ready }:
                _victims.Remove(ready.Group);
                break;
            case { GroupsForgotten: { } forgotten }:
                foreach (string group in forgotten.Groups)
                {
                    _victims.Remove(group);
                }

                break;
            case { NodeDown: { } down }
                when down.Reason.StartsWith("to be fenced", StringComparison.Ordinal) && !_condemned.Contains(down.Incarnation):
                Fail($"{down.Name} has lost its lease to a fence that is held ({down.Reason})");
                break;
            case { FenceHeldBack: { Cause: "repeat" } held } when fences.IsForSilence(held.Operation, clusterEvent.Index):
                Fail($"the fence of {held.Name}, which is silent, is held because of an earlier one");
                break;
        }
    }
}
