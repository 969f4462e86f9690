using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// What is to change next about who takes part in the log: a pure function of the list of nodes, of the configuration in force, and of who answers.
/// </summary>
/// <remarks>
/// Safety is the engine's: any change goes through joint consensus, so no order of changes can make two majorities that do not meet (Raft §6). What is decided here is
/// availability. Two rules keep it: a change is begun only when the votes that answer are a majority of the configuration it ends in, and of the one in force, so it never
/// strands the cluster; and no voter is given up for absence alone below three voters (two in two-node mode): from three to two nothing is gained, as both must be there
/// either way, and the absent one could not help by coming back.
/// </remarks>
/// <param name="State">The list of nodes.</param>
/// <param name="InForce">The engine's configuration; final and committed.</param>
/// <param name="Policy">The settings.</param>
/// <param name="Self">This node, the leader.</param>
/// <param name="Answers">Whether a node answers this leader's heartbeats now, and is not about to be switched off.</param>
/// <param name="IsCaughtUp">Whether a learner could be promoted now.</param>
/// <param name="IsAway">Whether a node whose life is over has not answered for the whole window of <see cref="QuorumPolicy.LastManStandingWindow"/>.</param>
internal sealed record VoterPlan(
    ClusterState State,
    ClusterConfiguration InForce,
    QuorumPolicy Policy,
    NodeId Self,
    Predicate<NodeId> Answers,
    Predicate<NodeId> IsCaughtUp,
    Predicate<NodeId> IsAway)
{
    /// <summary>Canaries for the simulator; never set in production.</summary>
    public MembershipMutations Mutations { get; init; }

    /// <summary>Whether a voter has come back with an empty log (<see cref="IReplicatedLog.HasLostLog"/>).</summary>
    public Predicate<NodeId> HasLostLog { get; init; } = static _ => false;

    /// <summary>Whether one voter can take another's seat in one change. Otherwise the one goes first, and the other arrives after.</summary>
    public bool CanSwap { get; init; } = true;

    /// <summary>Whether the newest voter has had the time to connect with all nodes.</summary>
    public bool IsSettled { get; init; } = true;

    /// <summary>The next change; null when all is as it should be, or nothing can be done now.</summary>
    public ConfigurationChange? Next() =>
        Learners()
        ?? Losses()
        ?? Departures()
        ?? Offers()
        ?? Handover()
        ?? Absences()
        ?? Arrivals()
        ?? Maintenance()
        ?? Excess()
        ?? Weights()
        ?? Spread();

    /// <summary>Listed nodes that take no part come in; learners that are not listed any more go.</summary>
    private ConfigurationChange? Learners()
    {
        List<ConfigurationStep> steps = [];
        foreach (NodeRecord node in State.Nodes)
        {
            if (!InForce.IsMember(node.Id))
            {
                steps.Add(ConfigurationStep.Add(node.Id));
            }
        }

        foreach (NodeId learner in InForce.Learners)
        {
            if (State.FindNode(learner) is null)
            {
                steps.Add(ConfigurationStep.Remove(learner));
            }
        }

        return steps.Count == 0 ? null : new ConfigurationChange(steps);
    }

    /// <summary>Voters that have forgotten what they voted and stored: they are brought in anew, for which they must have no vote. It counts for nothing in any case.</summary>
    private ConfigurationChange? Losses()
    {
        foreach (NodeId voter in InForce.Voters)
        {
            if (HasLostLog(voter) && Without(ConfigurationStep.Demote(voter), mayShrink: true) is { } change)
            {
                return change;
            }
        }

        return null;
    }

    /// <summary>Voters that were removed, or have left and go at once, or offer a seat that a learner can take.</summary>
    private ConfigurationChange? Departures()
    {
        foreach (NodeId voter in InForce.Voters)
        {
            NodeRecord? node = State.FindNode(voter);
            if (Mutants.IsOn(Mutations, MembershipMutations.KeepRemovedVoters) && node is null)
            {
                continue;
            }

            ConfigurationChange? change = node is null ? Without(ConfigurationStep.Remove(voter), mayShrink: true)
                : node is { State: NodeLifeState.Left } && (node.OffersVote || Policy.TwoNode)
                    ? Without(ConfigurationStep.Demote(voter), mayShrink: Policy.TwoNode || OfferedVotes.AreAllTaken(State))
                : null;
            if (change is not null)
            {
                return change;
            }
        }

        return null;
    }

    /// <summary>All go in one change where the engine allows it, so that no step depends on a daemon that is exiting.</summary>
    private ConfigurationChange? Offers()
    {
        NodeId[] going = OfferedVotes.AreAllTaken(State) ? [] : OfferedVotes.ToTake(State, InForce, Answers);
        if (going.Length == 0)
        {
            return null;
        }

        ConfigurationChange change = new(Array.ConvertAll(CanSwap ? going : going[..1], ConfigurationStep.Demote));
        return GoesOn(change) ? change : null;
    }

    /// <summary>
    /// A voter that has left is about to exit. Stopped voters go, the silent ones first, until the members are a majority. None
    /// goes if voters that may still run would prevent that anyway.
    /// </summary>
    private ConfigurationChange? Handover()
    {
        if (!State.Nodes.Any(node => node.HandsVoteOver && Answers(node.Id)) || InForce.IsDecidedBy(State.Shutdown.Stays))
        {
            return null;
        }

        List<NodeId> stopped = [];
        int lead = Candidate()?.Votes ?? 0;
        foreach (NodeId voter in InForce.Voters)
        {
            if (State.FindNode(voter)?.State is NodeLifeState.Left or NodeLifeState.Fenced)
            {
                stopped.Insert(Answers(voter) ? stopped.Count : 0, voter);
            }
            else
            {
                lead += State.Shutdown.Stays(voter) ? InForce.VotesOf(voter) : -InForce.VotesOf(voter);
            }
        }

        return lead > 0 && stopped.Count > 0 ? Without(ConfigurationStep.Demote(stopped[0]), mayShrink: true) : null;
    }

    /// <summary>A voter whose life is over and that stays away gives its seat to a learner that is there, or, where the settings say so, to nobody.</summary>
    private ConfigurationChange? Absences()
    {
        bool mayShrink = Policy.MayShrink(InForce.Voters.Length);
        foreach (NodeId voter in InForce.Voters)
        {
            bool isOver = State.FindNode(voter)?.State is NodeLifeState.Fenced or NodeLifeState.Left;
            if (Mutants.IsOn(Mutations, MembershipMutations.DemoteUnfenced))
            {
                isOver = true;
            }

            if (isOver
                && IsAway(voter)
                && Without(ConfigurationStep.Demote(voter), mayShrink) is { } change)
            {
                return change;
            }
        }

        return null;
    }

    /// <summary>The change by which a voter goes; a learner takes its seat in the same change if one is there.</summary>
    private ConfigurationChange? Without(ConfigurationStep going, bool mayShrink)
    {
        if (CanSwap
            && Candidate() is { } candidate
            && InForce.Voters.Length <= Policy.VotersWanted
            && new ConfigurationChange(going, Promotion(candidate)) is var replaced
            && GoesOn(replaced))
        {
            return replaced;
        }

        ConfigurationChange alone = new(going);
        return mayShrink && GoesOn(alone) ? alone : null;
    }

    /// <summary>Learners that are to vote: arbiters always, others while there are seats.</summary>
    private ConfigurationChange? Arrivals()
    {
        if (Candidate() is not { } candidate || (!candidate.IsArbiter && InForce.Voters.Length >= Policy.VotersWanted))
        {
            return null;
        }

        ConfigurationChange change = new(Promotion(candidate));
        return GoesOn(change) ? change : null;
    }

    /// <summary>One of two nodes that is set aside can take over no work, and its silence would pause the other.</summary>
    private ConfigurationChange? Maintenance()
    {
        foreach (NodeId voter in InForce.Voters)
        {
            if (State.OpenOperations.Count == 0
                && State.FindNode(voter) is { State: NodeLifeState.Up } node
                && LeavesVoteTo(node, InForce.PartnerOf(voter)))
            {
                ConfigurationChange change = new(ConfigurationStep.Demote(voter));
                return GoesOn(change) ? change : null;
            }
        }

        return null;
    }

    /// <summary>Whether a node lets its partner vote alone.</summary>
    private bool LeavesVoteTo(NodeRecord node, NodeId partner)
    {
        if (Mutants.IsOn(State.RestartMutations, RestartMutations.KeepMaintainedVote))
        {
            return false;
        }

        return Policy.TwoNode
            && node.Intent == NodeIntent.SetAside
            && State.FindNode(partner) is { Intent: NodeIntent.Serve, IsArbiter: false } working
            && State.Shutdown.Stays(partner)
            && State.OpenOperation(partner, working.Incarnation) is null;
    }

    /// <summary>More vote than are wanted: of those that are no arbiters, one that is not up goes first, then who came late. The leader keeps its seat.</summary>
    private ConfigurationChange? Excess()
    {
        if (InForce.Voters.Length <= Policy.VotersWanted)
        {
            return null;
        }

        NodeRecord? last = null;
        foreach (NodeId voter in InForce.Voters)
        {
            NodeRecord? node = State.FindNode(voter);
            if (node is { IsArbiter: false } && voter != Self && (last is null || ComesBefore(last, node)))
            {
                last = node;
            }
        }

        ConfigurationChange? change = last is null ? null : new ConfigurationChange(ConfigurationStep.Demote(last.Id));
        return change is not null && GoesOn(change) ? change : null;
    }

    /// <summary>
    /// A vote that counts otherwise than it should. A machine that is no member may be switched off, so it gains no weight, and
    /// the majority must not come to need one that is fenced or has left.
    /// </summary>
    private ConfigurationChange? Weights()
    {
        foreach (NodeId voter in InForce.Voters)
        {
            NodeRecord? node = State.FindNode(voter);
            int votes = node?.Votes ?? InForce.VotesOf(voter);
            bool isDue = votes < InForce.VotesOf(voter) || (votes > InForce.VotesOf(voter) && node!.State == NodeLifeState.Up);
            ConfigurationChange change = new(ConfigurationStep.Reweigh(voter, votes));
            if (isDue && GoesOn(change) && (IsDecidedAfter(change, Stays) || !InForce.IsDecidedBy(Stays)))
            {
                return change;
            }
        }

        return null;

        bool Stays(NodeId voter) => State.FindNode(voter) is { State: not (NodeLifeState.Fenced or NodeLifeState.Left) };
    }

    /// <summary>Nothing depends on this change, so it waits until every voter is a member and answers.</summary>
    private ConfigurationChange? Spread()
    {
        if (!CanSwap || !IsSettled || InForce.Learners.Length == 0)
        {
            return null;
        }

        NodeRecord[] voters =
        [
            .. InForce.Voters.Select(voter => State.FindNode(voter)).OfType<NodeRecord>()
                .Where(voter => voter.State == NodeLifeState.Up && Answers(voter.Id)),
        ];
        IEnumerable<NodeRecord> learners = State.Nodes.Where(node => !node.IsMaintained && CouldVote(node));
        return voters.Length == InForce.Voters.Length && VoterSpread.Next(voters, learners, Self) is var (going, coming)
            ? new ConfigurationChange(ConfigurationStep.Demote(going.Id), Promotion(coming))
            : null;
    }

    private bool CouldVote(NodeRecord node) => node.TakesWork
        && InForce.IsLearner(node.Id) && Answers(node.Id) && IsCaughtUp(node.Id);

    /// <summary>The learner that is to vote next, if any is there.</summary>
    private NodeRecord? Candidate()
    {
        NodeRecord? best = null;
        foreach (NodeRecord node in State.Nodes)
        {
            if (CouldVote(node) && (best is null || ComesBefore(node, best)))
            {
                best = node;
            }
        }

        return best;
    }

    private static ConfigurationStep Promotion(NodeRecord node) => ConfigurationStep.Promote(node.Id, node.Votes);

    /// <summary>Arbiters before others, who is up before who is not, founders before those who came later, low numbers before high ones.</summary>
    private static bool ComesBefore(NodeRecord left, NodeRecord right) =>
        left.IsArbiter != right.IsArbiter ? left.IsArbiter
        : (left.State == NodeLifeState.Up) != (right.State == NodeLifeState.Up) ? left.State == NodeLifeState.Up
        : left.IsFounder != right.IsFounder ? left.IsFounder
        : left.Id < right.Id;

    /// <summary>
    /// Whether the votes that answer are a majority of what a change ends in, and of what is in force, without which it is not decided: begun while one of two is being
    /// switched off, it would also keep the other from going on alone.
    /// </summary>
    private bool GoesOn(ConfigurationChange change) => InForce.IsDecidedBy(Answers) && IsDecidedAfter(change, Answers);

    private bool IsDecidedAfter(ConfigurationChange change, Predicate<NodeId> voters) =>
        VotesAfter(change) is { Count: > 0 } votes && new ClusterConfiguration(votes.Keys, votes: votes).IsDecidedBy(voters);

    public SortedDictionary<NodeId, int> VotesAfter(ConfigurationChange change)
    {
        SortedDictionary<NodeId, int> votes = [];
        for (int i = 0; i < InForce.Voters.Length; i++)
        {
            votes.Add(InForce.Voters[i], InForce.Votes[i]);
        }

        foreach (ConfigurationStep step in change.Steps)
        {
            if (step.Kind is ConfigurationStepKind.Promote or ConfigurationStepKind.Reweigh)
            {
                votes[step.Node] = step.Votes;
            }
            else
            {
                votes.Remove(step.Node);
            }
        }

        return votes;
    }
}
