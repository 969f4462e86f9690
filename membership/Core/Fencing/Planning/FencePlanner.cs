using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Foretells a fence operation from the replicated state: the same levels, devices, executors, delays and deadlines that the leader would order. What only the leader knows,
/// which members it has heard within a lease, is taken to be as the state has it. Pure.
/// </summary>
/// <param name="state">The replicated state.</param>
/// <param name="settings">The settings in force.</param>
/// <param name="leader">The leader, which prefers itself as executor; none when there is none.</param>
public sealed class FencePlanner(ClusterState state, ClusterSettings settings, NodeId leader)
{
    /// <summary>The schedule that two voters keep now; null for the one that they would agree on in this state.</summary>
    public TurnSchedule? AgreedTurns { get; init; }

    /// <summary>The plan for a node as it is now.</summary>
    /// <param name="target">The node.</param>
    /// <param name="kind">What the operation is to do.</param>
    public FencePlan Plan(NodeRecord target, FenceKind kind)
    {
        IReadOnlyList<FenceLevel> levels = LevelsOf(target, kind);
        AttemptAction action = kind == FenceKind.On ? AttemptAction.SwitchOn : AttemptAction.SwitchOff;
        bool leads = target.Id == leader && kind != FenceKind.On;
        NodeRecord[] nextLeaders = leads ? [.. NextLeaders(target)] : [];
        NodeId[] leaders = nextLeaders.Length > 0 ? [.. nextLeaders.Select(node => node.Id)] : [leader];
        List<FencePlanStep> steps = [];
        for (int i = 0; i < levels.Count; i++)
        {
            steps.Add(Step(target, kind, levels, i, action, leaders, mayDelay: i == 0));
        }

        List<FencePlanStep> then = [];
        for (int i = 0; kind == FenceKind.Reboot && i < levels.Count; i++)
        {
            // The count of fruitless attempts begins anew with the success, and the level is the one that succeeded.
            then.Add(Step(target, kind, [.. levels.Select(_ => levels[i])], 0, AttemptAction.SwitchOn, leaders, mayDelay: false));
        }

        TimeSpan wait = target.State == NodeLifeState.Up && kind != FenceKind.On ? settings.Timing.LeaseBound : TimeSpan.Zero;
        wait += nextLeaders.Length > 0 ? settings.Timing.ElectionTimeoutMax : TimeSpan.Zero;
        return new FencePlan(
            Obstacles(target, kind, steps, leads && nextLeaders.Length == 0), steps.Any(step => step.Executor is not null), steps, then, wait, WorstCase(wait, steps), settings.Fencing.RetryMin)
        {
            NextLeaders = nextLeaders,
            Standoff = kind == FenceKind.On ? null : Standoff(target, FailoverForecast.ForRace(state, levels)),
        };
    }

    private static TimeSpan WorstCase(TimeSpan wait, IEnumerable<FencePlanStep> steps) =>
        steps.Aggregate(wait, (sum, step) => sum + step.DelayMost + step.Deadline);

    /// <summary>A leader never sees to its own end: it gives up leading as soon as another voter is there that nobody means to fence.</summary>
    private IEnumerable<NodeRecord> NextLeaders(NodeRecord target) => state.Configuration.HasMajorityInAnyHalf(target.Id) ? [] : state.Nodes.Where(node =>
        node != target && node.State == NodeLifeState.Up && state.Configuration.IsVoter(node.Id) && state.OpenOperation(node.Id, node.Incarnation) is null);

    private StandoffPlan? Standoff(NodeRecord target, IReadOnlyList<FenceLevel> levels)
    {
        bool isPossible = settings.Quorum.TwoNode && levels.Count > 0 && !state.Configuration.IsJoint && !state.Configuration.HasMajorityInAnyHalf(target.Id);
        if (!isPossible || state.FindNode(state.Configuration.PartnerOf(target.Id)) is not { State: NodeLifeState.Up } other)
        {
            return null;
        }

        FencePlanStep[] steps = [.. levels.Select((level, at) => Step(target, level, other, AttemptAction.SwitchOff, mayDelay: at == 0))];
        TimeSpan silence = PairTurns.Tolerated(settings.Timing);
        (bool isFirst, TimeSpan turn) = TurnOf(other, target, steps[0].DelayLeast);
        return new StandoffPlan(other, isFirst, silence, turn, steps, WorstCase(silence + turn, steps));
    }

    /// <summary>Whether one of two nodes goes first, and how long it waits beyond the tolerated silence.</summary>
    internal (bool IsFirst, TimeSpan Wait) TurnOf(NodeRecord by, NodeRecord target, TimeSpan delay = default) =>
        state.FeatureLevel >= FeatureLevels.Rules ? Turn(by, target, delay) : ReleasedTurn(by, target);

    private (bool IsFirst, TimeSpan Wait) Turn(NodeRecord by, NodeRecord target, TimeSpan delay)
    {
        bool isLower = by.Id < target.Id;
        bool isFirst = AgreedTurns is null
            ? FirstTurn.Yields(target, by, state) || FirstTurn.IsOf(by, target, state)
            : AgreedTurns.LowerIsFirst == isLower;
        if (isFirst && !FirstTurn.Yields(by, target, state))
        {
            return (true, TimeSpan.Zero);
        }

        TimeSpan silence = PairTurns.Tolerated(settings.Timing);
        TimeSpan length = PairTurns.LengthAgainst(by, FailoverForecast.ForRace(state, LevelsOf(by, FenceKind.Off)), state, settings);
        TurnSchedule schedule = AgreedTurns ?? new(!isLower, silence, length, length, settings.Timing.ClockRateBound);

        // The device's delay passes meanwhile.
        TimeSpan wait = schedule.Turns().Skip(1).First(turn => turn.IsOfLower == isLower).From - silence - delay;
        return (false, wait > TimeSpan.Zero ? wait : TimeSpan.Zero);
    }

    private (bool IsFirst, TimeSpan Wait) ReleasedTurn(NodeRecord by, NodeRecord target)
    {
        bool isFavoured = FirstTurn.IsOf(by, target, settings.Quorum);
        bool isFirst = isFavoured ? !FirstTurn.Yields(by, target, state) : FirstTurn.Yields(target, by, state);
        return (isFirst, (!isFavoured ? 1 : isFirst ? 0 : 2) * settings.Quorum.TwoNodeDelay);
    }

    private IReadOnlyList<FenceLevel> LevelsOf(NodeRecord target, FenceKind kind)
    {
        if (kind == FenceKind.On && state.Topology.UnfencingOf(target) is { Count: > 0 } unfencing)
        {
            return [new FenceLevel(0, unfencing)];
        }

        if (state.FeatureLevel >= FeatureLevels.Fencing && state.Topology.Names(target))
        {
            return state.Topology.LevelsOf(target);
        }

        return settings.Fencing.Levels.TryGetValue(target.Id, out IReadOnlyList<int>? configured) ? [.. configured.Select(number => new FenceLevel(number, []))] : [];
    }

    private FencePlanStep Step(
        NodeRecord target, FenceKind kind, IReadOnlyList<FenceLevel> levels, int fruitless, AttemptAction action, IReadOnlyList<NodeId> leaders, bool mayDelay)
    {
        FenceLevel level = levels[fruitless % levels.Count];
        NodeRecord?[] executors = [.. leaders.Select(each => Executor(target, kind, level, levels.Count, fruitless, each)).Distinct()];
        return Step(target, level, executors[0], action, mayDelay) with { OtherExecutors = [.. executors.Skip(1).OfType<NodeRecord>()] };
    }

    private FencePlanStep Step(NodeRecord target, FenceLevel level, NodeRecord? executor, AttemptAction action, bool mayDelay)
    {
        (uint leastMs, uint mostMs) = mayDelay && action == AttemptAction.SwitchOff ? state.Topology.DelayOf(level, target.Name) : (0, 0);
        return new FencePlanStep(
            action,
            level,
            executor,
            TimeSpan.FromMilliseconds(leastMs),
            TimeSpan.FromMilliseconds(mostMs),
            state.Topology.DeadlineOf(level, action, target, settings),
            executor is null || level.Devices.Count == 0 ? null : state.CanCarryOut(executor, level, target.Id));
    }

    private NodeRecord? Executor(NodeRecord target, FenceKind kind, FenceLevel level, int levelCount, int fruitless, NodeId leads)
    {
        bool on = kind == FenceKind.On;
        if (on && level.Devices.Any(device => state.Topology.FindDevice(device)?.Config.OnRunsOnTarget == true))
        {
            return target.State == NodeLifeState.Up ? target : null;
        }

        IReadOnlyList<NodeRecord> candidates = state.ExecutorsFor(target, level, leads);
        if (candidates.Count == 0)
        {
            return on && target.State == NodeLifeState.Up ? target : null;
        }

        bool isSound = state.CanCarryOut(candidates[0], level, target.Id) == true;
        return candidates[ExecutorTurn.Of(fruitless, levelCount, candidates.Count, isSound)];
    }

    private List<string> Obstacles(NodeRecord target, FenceKind kind, List<FencePlanStep> steps, bool leadsOn)
    {
        List<string> obstacles = [];
        if (leader.IsNone)
        {
            obstacles.Add("there is no leader, so fencing waits for quorum");
        }

        if (steps.Count == 0)
        {
            string why = string.Join("; ", state.Topology.PlanOf(target).Unusable);
            obstacles.Add($"no fence device can do it{(why.Length == 0 ? "" : $": {why}")}; only an operator could confirm that {target.Name} is stopped");
        }
        else if (steps.All(step => step.Executor is null))
        {
            obstacles.Add($"no member but {target.Name} is up to carry it out");
        }

        if (kind == FenceKind.On)
        {
            return obstacles;
        }

        if (target.State != NodeLifeState.Up && !state.IsToBeProven(target))
        {
            obstacles.Add($"{target.Name} is {target.State.ToString().ToLowerInvariant()}: it has no incarnation to fence");
        }
        else if (state.Gate.Judge(FenceCause.Operator, target).Hold != HoldCause.None)
        {
            obstacles.Add($"without the votes of {target.Name} there would be no majority: it is refused until another voter is up");
        }
        else if (state.Gate.Judge(FenceCause.Operator, target, seen: new() { OnlyIfItCanWork = true }).Hold != HoldCause.None)
        {
            obstacles.Add($"no fence device is ready for {target.Name}, which runs: it is refused without --force");
        }

        if (leadsOn)
        {
            obstacles.Add($"{target.Name} is the leader, and no other voter could take over: it is fenced once one can");
        }

        FenceOperation? open = state.OpenOperations.FirstOrDefault(operation => operation.Node == target.Id && operation.Kind != FenceKind.On);
        if (open is not null)
        {
            obstacles.Add(open.Hold == HoldCause.None
                ? $"operation {open.Id.Value} for {target.Name} is already in progress; the request would join it"
                : $"operation {open.Id.Value} for {target.Name} is held back ({Words.Of(open.Hold)}): {open.HoldDetail}");
        }

        obstacles.AddRange(state.DeferredOperations.Where(held => held.Node == target.Id).Select(held =>
            $"automatic operation {held.Id.Value} for {target.Name} is held back ({Words.Of(held.Hold)}): {held.HoldDetail}; "
            + "an operator's request would replace it"));
        if (state.Gate.JudgeAttempt(target, null).Hold == HoldCause.Window)
        {
            obstacles.Add(
                $"{state.FencesAgainst(target.Id)} nodes were fenced within {SettingsForms.Ms(settings.Fencing.Window)}, which is the limit: automatic fencing "
                + "waits, but an operator's request does not");
        }

        return obstacles;
    }
}
