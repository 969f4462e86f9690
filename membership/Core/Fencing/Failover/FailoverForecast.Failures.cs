using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>
/// What a failure would lead to (L10), in the order in which the cluster decides: the quorum, the gate, the allowed silence,
/// the turns of two nodes, the levels, and what each group demands.
/// </content>
public sealed partial class FailoverForecast
{
    /// <summary>The leader, which prefers itself as executor, and whose failure costs an election.</summary>
    public NodeId Leader { get; init; }

    /// <summary>The voters whose votes do not count until they have caught up. Only a running node knows them.</summary>
    public IReadOnlyList<string> VotersWithoutLog { get; init; } = [];

    /// <inheritdoc cref="FencePlanner.AgreedTurns"/>
    public TurnSchedule? AgreedTurns { get; init; }

    /// <summary>By a node's name, its devices in this daemon's file.</summary>
    public Func<string, IReadOnlyList<FileDevice>> FileDevices { get; init; } = static _ => [];

    /// <summary>What would happen if a member failed now.</summary>
    public FailureForecast Of(NodeRecord node, NodeFailure failure) =>
        failure == NodeFailure.Cut ? OfCut(node) : OfLoss(node, failure);

    /// <summary>The one of two voters that may fence first; null outside two-node mode.</summary>
    public NodeRecord? FirstOfTwo()
    {
        NodeRecord? one = state.Voters.Count == 0 ? null : state.FindNode(state.Voters[0]);
        return one is null || PeerOf(one) is not { } other ? null
            : Planner.TurnOf(one, other).Wait <= Planner.TurnOf(other, one).Wait ? one
            : other;
    }

    private FencePlanner Planner => new(state, settings, Leader) { AgreedTurns = AgreedTurns };

    /// <summary>Each side of a cut sees the other fail, and the side that can continue does.</summary>
    private FailureForecast OfCut(NodeRecord node)
    {
        FailureForecast own = OfLoss(node, NodeFailure.Cut);
        if (PeerOf(node) is { } peer)
        {
            FailureForecast others = OfLoss(peer, NodeFailure.Cut);
            return others.KeepsQuorum && (!own.KeepsQuorum || FirstOfTwo() == node) ? others : own;
        }

        if (!state.Configuration.HasMajorityInAnyHalf(node.Id))
        {
            return own;
        }

        NodeRecord[] rest = [.. state.Nodes.Where(each => each != node && each.State == NodeLifeState.Up).Take(2)];
        FailoverObstacle alone = FailoverRules.NoMajority with
        {
            Reason = $"{node.Name} has a majority by itself, so it would continue, and declare all other nodes down",
        };
        return rest.Length switch
        {
            0 => own,
            1 => OfLoss(rest[0], NodeFailure.Cut),
            _ => own with { Obstacle = alone, NoFence = alone },
        };
    }

    private FailureForecast OfLoss(NodeRecord node, NodeFailure failure)
    {
        if ((OfSparingPeer(node) ?? OfQuorum(node)) is { } halt)
        {
            return new FailureForecast(node.Name) { Obstacle = halt, NoFence = halt };
        }

        NodeRecord? peer = PeerOf(node);
        MembershipTiming timing = settings.Timing;
        TimeSpan? allowed = SilenceAllowance.Of(node, state, timing.Tolerance).Length;
        TimeSpan? silence = allowed < timing.LeaseBound ? timing.LeaseBound : allowed;
        if (node.IsArbiter && peer is null)
        {
            return new FailureForecast(node.Name) { KeepsQuorum = true, Silence = silence };
        }

        TimeSpan start = (silence ?? TimeSpan.Zero) + SilenceAllowance.MarginOf(timing);
        if (peer is not null)
        {
            TimeSpan turn = PairTurns.Tolerated(timing) + Planner.TurnOf(peer, node).Wait;
            start = turn > start ? turn : start;
        }
        else if (node.Id == Leader)
        {
            start += timing.ElectionTimeoutMax;
        }

        (List<ExpectedFence> fences, FailoverObstacle? noFence) = OfGate(node) is { } hold
            ? ([], hold)
            : new LevelForecast(state, settings, Leader, FileDevices).Of(node, failure, start, peer);
        if (peer is not null && noFence is not null && PairMaintenance.WorkerFor(node.Id, state) is null)
        {
            return new FailureForecast(node.Name) { Obstacle = noFence, NoFence = noFence };
        }

        // A lock space that accepts an expired lease waits only until the node is declared down.
        GroupRecord[] held =
            [.. state.Groups.Where(group => !ServiceNames.IsOwnGroup(group.Name) && group.MemberMap.HasAnyOn(node.Id))];
        GroupRecord[] waiting = Array.FindAll(held, group => !group.AcceptsExpiredLease || silence is null);

        // A node that holds nothing yet is there to hold something, unless it is drained.
        bool needsFence = waiting.Length > 0 || node.HasWorkload || (held.Length == 0 && !node.IsDraining);
        return new FailureForecast(node.Name)
        {
            KeepsQuorum = true,
            Silence = silence,
            Fences = fences,
            Proof = fences.Find(fence => WhatWaits([fence.Means]) is null),
            NoFence = noFence,
            Obstacle = needsFence ? noFence ?? WhatWaits([.. fences.Select(fence => fence.Means)]) : null,
        };

        FailoverObstacle? WhatWaits(FenceMeans[] levels) =>
            waiting.Select(group => FailoverRules.OfGroup(group, levels)).FirstOrDefault(obstacle => obstacle is not null)
            ?? (node.HasWorkload ? FailoverRules.OfWorkload(levels) : null);
    }

    private FailoverObstacle? OfQuorum(NodeRecord node)
    {
        bool isLost = state.WouldLoseQuorum(node, VotersWithoutLog)
            || (IsOneOfTwo(node) && (PeerOf(node) is not { } peer || VotersWithoutLog.Contains(peer.Name)));
        if (!isLost)
        {
            return null;
        }

        return state.Nodes.Count == 1
            ? new(FailoverObstacle.Votes, "there is no other node", "add nodes")
            : OfVoter(node) ?? FailoverRules.NoMajority with { Remedy = "bring the other voters up again first" };
    }

    /// <summary>A maintenance that is still pending ends with the failure, and none stops an operation that is open.</summary>
    private FailoverObstacle? OfGate(NodeRecord node)
    {
        FenceOperation? open = state.OpenOperation(node.Id, node.Incarnation);
        GateVerdict verdict = open is not null || node.IsMaintenancePending
            ? state.Gate.JudgeAttempt(node, open)
            : state.Gate.Judge(FenceCause.Silence, node);
        return verdict.Hold switch
        {
            HoldCause.None => null,
            HoldCause.Maintenance => new(
                FailoverObstacle.Maintenance,
                $"{node.Name} is in maintenance, so only an operator can fence it",
                $"drain it, or end that: clusterctl maintenance {node.Name} --end"),
            _ => new(
                FailoverObstacle.Held,
                $"its fence would be held back: {verdict.Detail}",
                "wait for fencing.window to pass, or let it go on then: clusterctl fence override"),
        };
    }

    /// <summary>The other of two nodes does not take over from its maintenance, whether or not it still has its vote.</summary>
    private FailoverObstacle? OfSparingPeer(NodeRecord node)
    {
        NodeRecord? peer = settings.Quorum.TwoNode && state.Nodes.Count == 2 && state.Configuration.HasMajorityInAnyHalf(node.Id)
            ? state.Nodes.FirstOrDefault(each => each != node && each.State == NodeLifeState.Up)
            : PeerOf(node);
        return peer is null || !PairMaintenance.Spares(peer, node, state) ? null : new(
            FailoverObstacle.Maintenance,
            $"{peer.Name} is in maintenance, so it would neither fence {node.Name} nor take over",
            $"when the work is done, run: clusterctl maintenance {peer.Name} --end");
    }

    /// <summary>The other of two voters, while it is a member.</summary>
    private NodeRecord? PeerOf(NodeRecord node) =>
        IsOneOfTwo(node) && state.FindNode(state.Configuration.PartnerOf(node.Id)) is { State: NodeLifeState.Up } peer
            ? peer
            : null;
}
