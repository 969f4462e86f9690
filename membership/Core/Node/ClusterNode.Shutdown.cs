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
    /// False while this node has left, drained or in two-node mode, and the others have yet to take its vote. They may not be
    /// able to, so the caller limits its wait.
    /// </summary>
    public bool MayEnd => !(_hasLeft && State.Configuration.IsVoter(_options.Self) && IsVoteToBeTaken)
        || State.Nodes.All(static node => node.State == NodeLifeState.Left);

    private bool IsVoteToBeTaken => _settings.Values.Quorum.TwoNode || (Own is { OffersVote: true }
        && (OfferedVotes.AreAllTaken(State) || !State.Shutdown.MembersHaveQuorum || State.Configuration.IsJoint
            || OfferedVotes.ToTake(State, State.Configuration, static _ => true).Length > 0));

    /// <summary>
    /// This daemon wants to leave. Tells whether it is one of two voters, and should go on waiting for its peer or for that
    /// peer's fence. To be asked again until it need not, which is within bounded time.
    /// </summary>
    public bool WaitsToLeave(MonotonicTime now) =>
        _isMember && !MayStopStranded && _standoff.WaitsToLeave(_requests.Count > 0, now);

    /// <summary>
    /// This node has left, and its daemon wants to exit. To be asked again until it may, which is within bounded time.
    /// </summary>
    public VoteStage EndVoting(MonotonicTime now) =>
        HasLeft && Own is { } own ? _lastVote.End(own, KnowsOfQuorum(now), now, SubmitInternal) : VoteStage.Spared;
}
