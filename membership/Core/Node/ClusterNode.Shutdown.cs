using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>This node's part in the shutdown of the whole cluster.</content>
public sealed partial class ClusterNode
{
    /// <summary>Whether an operator has shut the cluster down, and this node has yet to leave.</summary>
    public bool IsShuttingDown => _isMember && Own!.IsShuttingDown;

    /// <summary>Whether a group has a member on this node, or waits for one.</summary>
    public bool IsInGroup => Own is { } own && State.Shutdown.IsInGroup(own);

    /// <summary>Whether the daemon can exit without leaving, and will be neither fenced nor reset for it.</summary>
    public bool MayStopStranded => _isMember && !IsGuarded && State.Shutdown.NeedsNoFence(Own!);

    /// <summary>
    /// This node has left, and its daemon wants to exit. To be asked again until it may, which is within bounded time.
    /// </summary>
    public VoteStage EndVoting(MonotonicTime now) =>
        HasLeft && Own is { } own ? _lastVote.End(own, KnowsOfQuorum(now), now, SubmitInternal) : VoteStage.Spared;
}
