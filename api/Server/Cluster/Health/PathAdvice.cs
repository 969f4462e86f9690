using Cluster.Api.Contract;
using Cluster.Runtime;

namespace Cluster.Api.Server.Cluster;

/// <summary>What keeps locks from working on a node, or soon will, although the replicated state shows nothing.</summary>
internal static class PathAdvice
{
    public static IEnumerable<AttentionDocument> Of(ClusterDocument view, LocalFacts facts) =>
        Own(view.AnsweredBy, facts.Condition, id => NameOf(view, id))
            .Concat(facts.PeerFindings)
            .Where(item => item.Cause == AttentionCauses.DiskFull || StillMatters(item, view))
            .Concat(facts.FlappingLinks.GroupBy(link => link.One, link => NameOf(view, link.Other))
                .Select(others => Flapping(NameOf(view, others.Key), Advice.Few([.. others]))));

    /// <summary>What only a node itself can find. It is the subject of each item.</summary>
    public static IEnumerable<AttentionDocument> Own(string self, NodeCondition condition, Func<uint, string> nameOf)
    {
        if (condition.RefusedLockManagers is [var first, ..] refused)
        {
            yield return Advice.Serious(
                AttentionCauses.CutOff,
                self,
                $"a lock manager on {self} can't join {Advice.Few([.. refused.Select(each => each.Group)])}",
                first.Objection,
                $"fix the address of that lock manager, or the firewall or the MTU on the path to {self}; it can then join");
        }
        else if (condition.HasLostLockd)
        {
            yield return Advice.Serious(
                AttentionCauses.LockdMissing,
                self,
                $"{self} has lost its lockd",
                "its programs get no locks",
                $"start lockd on {self}, or read its log if it keeps failing; if the node needs none any more, add the label "
                    + "lockd=none to it");
        }

        foreach (string finding in condition.KeptLocks)
        {
            yield return Advice.Warning(
                AttentionCauses.LostLockHeld,
                self,
                $"on {self}, {finding}",
                "it has lost them, is stalled or has called exec, and others get them only when it releases them or exits",
                "end that process, unless it still works under those locks");
        }

        foreach (string finding in condition.ReachedShares)
        {
            yield return Advice.Warning(
                AttentionCauses.UserShare,
                self,
                $"on {self}, {finding}",
                "it is refused more, and other users are still served",
                "look for a leak in that user's programs; if they need more of lockd, raise its --max-memory or --max-spaces");
        }

        if (condition.IsDiskFull)
        {
            yield return Advice.Serious(
                AttentionCauses.DiskFull,
                self,
                $"the disk of {self} is full",
                "once its log can't grow, clusterd exits and the node is fenced",
                "free space on the disk of its data folder, but delete nothing in that folder");
        }

        if (condition.NarrowPaths is { Count: > 0 } paths)
        {
            string peers = Advice.Few([.. paths.Select(path => nameOf(path.Node)).Distinct()]);
            yield return Advice.Warning(
                AttentionCauses.LinkMtu,
                self,
                $"packets of full size from {self} do not reach {peers}",
                $"a recovery or a large log entry would stall at {Advice.Few([.. paths.Select(path => path.Endpoint)])}",
                "set the same MTU on both nodes and on everything between them; to test it: ping -M do -s SIZE ADDRESS");
        }
    }

    // A finding may be some seconds older than the state.
    private static bool StillMatters(AttentionDocument item, ClusterDocument view) =>
        ClusterIndex.Of(view).Node(item.Subject) is { State: NodeState.Up, Stale: false, Suspect: null } node
        && (!ConcernsLocks(item) || !(node.Draining || (view.Cuts ?? []).Any(cut => cut.Node == node.Name)))
        && (item.Cause != AttentionCauses.LockdMissing || MissesLockd(node, view));

    private static bool ConcernsLocks(AttentionDocument item) => item.Cause
        is AttentionCauses.CutOff or AttentionCauses.LockdMissing or AttentionCauses.LostLockHeld or AttentionCauses.UserShare;

    private static bool MissesLockd(NodeDocument node, ClusterDocument view) =>
        !node.Arbiter
        && node.Labels.GetValueOrDefault("lockd") != "none"
        && !view.Groups.Any(group => group.Kind == "lockd" && group.Members.Any(member => member.Node == node.Name));

    private static AttentionDocument Flapping(string node, string others) => Advice.Warning(
        AttentionCauses.LinkFlapping,
        node,
        $"the link between the lock managers of {node} and {others} keeps failing",
        "requests that cross it wait each time",
        "check the cables, switches and MTU between these nodes; this clears a minute after the last failure");

    private static string NameOf(ClusterDocument view, uint id) =>
        view.Nodes.FirstOrDefault(node => node.Id == id)?.Name ?? $"node {id}";
}
