using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Decides a request for a drill.</summary>
internal static class DrillOpening
{
    /// <returns>A new drill without an id, or the drill that the request repeats, or why it is refused.</returns>
    public static (FenceDrill? Drill, OutcomeCode Code, string Why) Decide(DrillOpen open, NodeRecord node, ClusterState state)
    {
        if (open.Who.Length == 0 || open.Level < 0 || open.DrainTimeoutMs == 0 || open.BootTimeoutMs == 0)
        {
            return (null, OutcomeCode.Malformed, "a drill needs a requester, both timeouts and a level that is not negative");
        }

        string key = open.IdempotencyKey;
        if (key.Length > 0 && state.Drills.All.FirstOrDefault(each => each.Request.IdempotencyKey == key) is { } earlier)
        {
            return (earlier.Request.Node, earlier.Request.Level, earlier.Request.Reason) == (open.Node, open.Level, open.Reason)
                ? (earlier, OutcomeCode.Accepted, "")
                : (null, OutcomeCode.Conflict, $"{ClusterState.KeyReused} (drill {earlier.Id}); use a new key");
        }

        if (open.Incarnation != 0 && open.Incarnation != node.Incarnation.Value)
        {
            return (null, OutcomeCode.Stale, $"incarnation {open.Incarnation} of {node.Name} has ended; check it and ask again");
        }

        if (state.Drills.Running is { } running)
        {
            return (null, OutcomeCode.Conflict, $"drill {running.Id} is running; wait until it has ended");
        }

        if (DrillRules.WhyNotSpared(node, state) is var (code, why))
        {
            return (null, code, why);
        }

        // The drill's drain moves services, but unmounts nothing.
        if (state.UnprovenMembers(node.Id, node.Incarnation)
            .FirstOrDefault(each => each.Group is { IsKernelHeld: true, IsService: false }).Group is { } held)
        {
            return (null, OutcomeCode.WrongState,
                $"the kernel of {node.Name} holds lock space '{held.KernelLockSpace}'; unmount or deactivate what uses it");
        }

        if (DrillRules.Recovering(state) is { } group)
        {
            return (null, OutcomeCode.WrongState, $"group {group.Name} is recovering; wait until it is ready");
        }

        List<DrillLevel> levels = DrillLevels.Of(node, state.Topology, open.FileLevels);
        IEnumerable<DrillLevel> passiveLast = levels.OrderBy(each => DrillLevels.IsPassive(each, node, state));
        if (passiveLast.FirstOrDefault(each => open.Level == 0 || each.Number == open.Level) is not { } level)
        {
            return (null, OutcomeCode.WrongState, WhyNoLevel(open.Level, levels, node, state.Topology));
        }

        if (DrillRules.WhyUnusable(level, node, state) is { } broken)
        {
            return (null, OutcomeCode.WrongState, broken);
        }

        DrillOpen request = open.Clone();
        request.FileLevels.Clear();
        FenceDrill drill = new() { Request = request, Level = level, Incarnation = node.Incarnation.Value, BootId = node.BootId };
        return (drill, OutcomeCode.Accepted, "");
    }

    private static string WhyNoLevel(int asked, List<DrillLevel> levels, NodeRecord node, FenceTopology topology)
    {
        IEnumerable<string> parts =
        [
            asked == 0 ? $"{node.Name} has no usable fencing level" : $"{node.Name} has no usable level {asked}",
            .. topology.PlanOf(node).Unusable,
            levels.Count > 0 ? $"choose one of {string.Join(", ", levels.Select(level => level.Number))}"
                : topology.Names(node) ? "fix its devices first"
                : "add a fence device, or ask a daemon whose own file has one for it",
        ];
        return string.Join("; ", parts);
    }
}
