using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Keeps a node that has left voting until the remaining members have left too, or have a majority of their own.
/// See docs/decisions/0017-the-last-nodes-keep-their-quorum.md.
/// </summary>
internal sealed class LastVote(
    MembershipOptions options, SettingsInForce settings, ClusterState state, ShutdownOrder order, bool isGuarded) : IDuty
{
    /// <summary>A battery may be running out, or a script may wait for this machine before it stops the next.</summary>
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(20);

    /// <summary>In an ordered shutdown the others are known to follow. Their units allow as long for unmounting.</summary>
    private static readonly TimeSpan s_orderedWait = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan s_handoverTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Lets the caller of an ordered shutdown read its outcome.</summary>
    private static readonly TimeSpan s_orderedSettling = TimeSpan.FromSeconds(2);

    private MonotonicTime? _since;
    private MonotonicTime _neededAt;
    private MonotonicTime _quorumAt;
    private bool _hasHandedOver;
    private ulong _request;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        NodeRecord? own = host.Member;
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.StayStranded))
        {
            return;
        }

        if (_request == 0 && own is { IsStranded: true } && state.Shutdown.MembersHaveQuorum)
        {
            _request = host.Submit(
                new Command { StrandingEnd = new() { Node = own.Id.Value, Incarnation = own.Incarnation.Value } });
        }
    }

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now) =>
        _request = request == _request ? 0 : _request;

    /// <inheritdoc cref="ClusterNode.EndVoting"/>
    public VoteStage End(NodeRecord own, bool knowsOfQuorum, MonotonicTime now, Func<Command, ulong> submit)
    {
        if (_since is not { } since)
        {
            _since = since = _neededAt = _quorumAt = now;
        }

        _quorumAt = knowsOfQuorum ? now : _quorumAt;
        MonotonicTime waitEnd = since + (order.IsReceived ? s_orderedWait : s_wait);
        bool isLast = !state.Shutdown.MembersHaveQuorum && state.Nodes.Any(node => node != own);
        bool isNeeded = isLast && (_hasHandedOver || state.Configuration.IsVoter(own.Id)) && state.Nodes.Any(NeedsQuorum);
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.ExitWithVote))
        {
            isNeeded = false;
        }

        bool awaitsOthers = now < waitEnd && order.AwaitsOthers;
        if (!isNeeded && !awaitsOthers)
        {
            // The quorum ends with this process, and a node that has not seen its own leave can't disarm its watchdog.
            TimeSpan settling = (isLast || _hasHandedOver ? settings.Timing.ElectionTimeoutMax : TimeSpan.Zero)
                + (order.IsReceived ? s_orderedSettling : TimeSpan.Zero);
            return now < _neededAt + settling ? VoteStage.Settling : _hasHandedOver ? VoteStage.HandedOver : VoteStage.Spared;
        }

        _neededAt = now;
        TimeSpan elections = 3 * TimingRules.Detection(settings.Timing);
        bool canHandOver = state.FeatureLevel >= FeatureLevels.Tolerance;
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.KeepVote))
        {
            canHandOver = false;
        }

        if (now > _quorumAt + settings.Timing.Tolerance + elections
            || now > waitEnd + (canHandOver ? s_handoverTimeout + elections : TimeSpan.Zero))
        {
            return VoteStage.Abandoned;
        }

        if (now >= waitEnd && canHandOver && _request == 0 && own is { State: NodeLifeState.Left, HandsVoteOver: false })
        {
            _hasHandedOver = true;
            _request = submit(new Command { VoteHandover = new() { Node = own.Id.Value, Incarnation = own.Incarnation.Value } });
        }

        return VoteStage.Voting;
    }

    /// <summary>A node with poison pills need not announce its watchdog, so it is taken to be set up like this one.</summary>
    private bool NeedsQuorum(NodeRecord node) => node.State == NodeLifeState.Up
        && ((isGuarded && !node.IsArbiter) || node.SelfFencing > TimeSpan.Zero
            || node.HasWorkload || state.Shutdown.IsInGroup(node));
}
