using System.Text;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>A deadlock in words.</summary>
internal static class DeadlockText
{
    /// <summary>Who waits for whom, beginning with the one that was refused, who is the last in the list.</summary>
    public static string Describe(IReadOnlyList<WaitEdge> cycle, IReadOnlyList<GroupMember> members)
    {
        WaitEdge refused = cycle[^1];
        var text = new StringBuilder(NameOf(refused, members));
        for (int i = 0; i < cycle.Count; i++)
        {
            WaitEdge edge = i == 0 ? refused : cycle[i - 1];
            WaitEdge next = i == cycle.Count - 1 ? refused : cycle[i];
            LockBlocker blocker = edge.Blocker!.Value;
            string how = blocker.Behind == default
                ? $"held in {blocker.Mode} by"
                : $"queued behind lock {blocker.Behind.Number} of member {blocker.Behind.Owner.Value}, "
                    + $"which is blocked by the {blocker.Mode} of";
            text.Append(i == 0 ? " waits" : ", which waits")
                .Append($" for {edge.Wanted} on '{edge.Resource}', {how} {NameOf(next, members)}");
        }

        return text.ToString();
    }

    private static string NameOf(WaitEdge edge, IReadOnlyList<GroupMember> members)
    {
        string who = edge.Owner is null ? $"lock {edge.Waiter.Number}" : $"'{edge.Owner}'";
        string? node = members.FirstOrDefault(member => member.Id == edge.Waiter.Owner)?.NodeName;
        return node is null
            ? $"{who} of member {edge.Waiter.Owner.Value}"
            : $"{who} of member {edge.Waiter.Owner.Value} on {node}";
    }
}
