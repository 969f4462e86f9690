using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>What a <see cref="Succession"/> knows of its node and its lockd. Facts that are out of date only delay it.</summary>
internal readonly record struct SuccessionFacts
{
    /// <summary>The node's incarnation. Like a member's id, it is the log index of the join.</summary>
    public ulong Incarnation { get; init; }

    /// <summary>A log index at which the node is not up; 0 while it is.</summary>
    public ulong DownAt { get; init; }

    /// <summary>lockd has begun to hand over to the next one.</summary>
    public bool IsHandingOver { get; init; }

    /// <summary>lockd stops, and joins nothing any more.</summary>
    public bool IsStopping { get; init; }

    /// <summary>No next lockd will come, unless there is a hand-over.</summary>
    public bool IsForGood { get; init; }

    /// <summary>Whether the node has been down since this member joined.</summary>
    public bool HasEndedWithNode(MemberId member) => Incarnation > member.Value || DownAt > member.Value;

    /// <summary>
    /// The one rule for the locks of a former member, whether the record of grants, a sealed replay or the record of orphans
    /// names them. Returns null if the present member may restore them, and otherwise the reason.
    /// </summary>
    /// <param name="space">The lock space.</param>
    /// <param name="former">The member that has them.</param>
    /// <param name="isBarred">A member of the lock space does not understand replay.</param>
    /// <param name="takesReplays">The present member has not begun to report what it holds.</param>
    public string? RefusalToRestore(string space, MemberId former, bool isBarred, bool takesReplays)
    {
        if (isBarred)
        {
            return $"lock space '{space}' has a member of an older release; upgrade all its members";
        }

        // Fencing ends a member without waiting for its holders, and a fabric fence lets them live.
        if (former.Value < Incarnation)
        {
            return "this node has been down since the locks were granted";
        }

        return takesReplays ? null : $"lock space '{space}' has recovered without these locks";
    }
}
