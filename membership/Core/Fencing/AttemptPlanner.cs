using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Says of an operation what its next attempt is: which level, which devices, who carries it out, after which delay, within which time.</summary>
internal sealed class AttemptPlanner(
    NodeId self, MembershipOptions options, SettingsInForce settings, ClusterState state, Contacts contacts, TargetLevels levels, LeaseGrantor grantor)
{
    /// <summary>The levels that an operation can use; empty when it waits for a human.</summary>
    public IReadOnlyList<FenceLevel> LevelsFor(FenceOperation operation)
    {
        if (operation.Kind == FenceKind.On && state.FindNode(operation.Node) is { } node && state.Topology.UnfencingOf(node) is { Count: > 0 } unfencing)
        {
            // All of them, whatever level they make: each has cut the target off.
            return [new FenceLevel(0, unfencing)];
        }

        IReadOnlyList<FenceLevel> all = levels.Of(operation.Node);
        return state.Drills.LevelFor(operation) is { } only ? [.. all.Where(level => level.Number == only)] : all;
    }

    /// <summary>How long an attempt may be under way until its executor should have reported, without what the report takes.</summary>
    public TimeSpan SpanOf(FenceAttempt attempt) => ActionOf(attempt) + TimeSpan.FromMilliseconds(attempt.DelayMs);

    /// <summary>How long an attempt's devices may take.</summary>
    public TimeSpan ActionOf(FenceAttempt attempt) =>
        attempt.DeadlineMs == 0 ? settings.Fencing.AttemptDeadline : TimeSpan.FromMilliseconds(attempt.DeadlineMs);

    /// <summary>
    /// Attempts at the end that did not bring the operation further. While evidence is sought that is every one: what a success observed was too weak for a
    /// group, and the same level would only observe it again.
    /// </summary>
    public static int FruitlessInARow(FenceOperation operation)
    {
        int count = 0;
        bool seeking = operation.Phase == FencePhase.SeekingEvidence;
        for (int i = operation.Attempts.Count - 1; i >= 0 && (seeking || !operation.Attempts[i].Succeeded); i--)
        {
            count++;
        }

        return count;
    }

    /// <summary>
    /// The level's turn. What nobody was left to report may have been done: the same devices are asked once more before others are tried, as those would not switch on again what
    /// the first have switched off.
    /// </summary>
    private static int TurnOf(FenceOperation operation)
    {
        int turn = 0;
        bool isRepeated = false;
        for (int i = operation.Attempts.Count - FruitlessInARow(operation); i < operation.Attempts.Count; i++)
        {
            isRepeated = !isRepeated && (operation.Attempts[i].Failure == AttemptFailures.Unreported || !operation.Attempts[i].Ended);
            turn += isRepeated ? 0 : 1;
        }

        return turn;
    }

    /// <summary>The next attempt; null while nobody can carry it out.</summary>
    public FenceAttemptStart? Next(
        FenceOperation operation, IReadOnlyList<FenceLevel> usable, MonotonicTime now, Incarnation ownLife, bool undoes = false)
    {
        bool on = undoes || operation.Phase == FencePhase.SwitchingOn;
        StopSign? sign = StopSigns.For(operation, state);
        FenceLevel level = on && operation.Kind != FenceKind.On
            ? LevelThatSucceeded(operation, usable)
            : usable[(FirstPlace(operation, usable, sign) + TurnOf(operation)) % usable.Count];
        NodeRecord? member = ChooseExecutor(operation, level, usable.Count, now, ownLife);
        if (member is null && (ownLife != Incarnation.None || operation.Node == self))
        {
            return null;
        }

        // Since 4.13, fence_scsi registers its caller's key before it removes the target's, and would undo this node's own cut.
        if (member is null
            && state.FindNode(self) is { State: NodeLifeState.Fenced, Evidence: Evidence.FabricCut }
            && level.Devices.Any(device => LostReservations.Registers(state, device)))
        {
            FenceLevel[] others = [.. usable.Where(other => other.Number != level.Number)];
            return on || others.Length == 0 || !grantor.KnowsMembers(now) ? null : Next(operation, others, now, ownLife);
        }

        AttemptAction action = on ? AttemptAction.SwitchOn : AttemptAction.SwitchOff;
        FenceAttemptStart start = new()
        {
            Operation = operation.Id.Value,
            Attempt = (uint)operation.Attempts.Count + 1,
            Executor = (member?.Id ?? self).Value,
            ExecutorIncarnation = member?.Incarnation.Value ?? 0,
            ExecutorNonce = member is null || member.Id == self ? options.Nonce : 0,
            Level = level.Number,
            Action = action,
        };
        if (state.FeatureLevel >= FeatureLevels.Fencing)
        {
            start.Devices.AddRange(level.Devices);
            start.DeadlineMs = (uint)Math.Ceiling(levels.DeadlineOf(level, action, operation.Node).TotalMilliseconds);

            // A delay decides a fence race, in which a stopped node takes no part.
            start.DelayMs = operation.Attempts.Count == 0 && !on && sign is null
                ? levels.DrawDelayMs(level, operation.NodeName)
                : 0;
        }

        return start;
    }

    /// <summary>
    /// An operation begins at the level that showed its target stopped. Earlier levels would only wait: for a crash kernel
    /// of a machine that is off, or for a BMC that has no power.
    /// </summary>
    private int FirstPlace(FenceOperation operation, IReadOnlyList<FenceLevel> usable, StopSign? sign)
    {
        int? first = operation.Attempts.Count > 0 && state.FindNode(operation.Node)?.StopSign is not null
            ? operation.Attempts[0].Level
            : sign?.Level;
        return Math.Max(0, usable.ToList().FindIndex(level => level.Number == first));
    }

    /// <summary>What was switched off is switched on: the same devices, all of them, even if the topology has changed since.</summary>
    private static FenceLevel LevelThatSucceeded(FenceOperation operation, IReadOnlyList<FenceLevel> usable)
    {
        for (int i = operation.Attempts.Count - 1; i >= 0; i--)
        {
            if (operation.Attempts[i] is { Succeeded: true } attempt)
            {
                return new FenceLevel(attempt.Level, attempt.Devices);
            }
        }

        return usable[0];
    }

    /// <summary>
    /// A member that has found the level's paths sound, else one that has not probed them, else any other; among equals this leader's own node first (it is alive for
    /// certain, and carries out orders if it is a member in this life). After failures others in turn, as their path may be better. Null when no member can: a leader
    /// that is none itself then acts, or a cluster whose daemons were all started anew, and whose groups demand more than their word, would wait for ever.
    /// </summary>
    private NodeRecord? ChooseExecutor(FenceOperation operation, FenceLevel level, int levelCount, MonotonicTime now, Incarnation ownLife)
    {
        NodeRecord target = state.FindNode(operation.Node)!;
        if (Mutants.IsOn(options.Mutations, MembershipMutations.LetTargetExecute)
            && operation.Phase == FencePhase.SeekingEvidence)
        {
            return target;
        }

        bool on = operation.Kind == FenceKind.On;
        if (on && level.Devices.Any(device => state.Topology.FindDevice(device)?.Config.OnRunsOnTarget == true))
        {
            return IsAlive(target, now, ownLife) ? target : null;
        }

        IEnumerable<NodeRecord> ranked = ExecutorRanking.Of(state, target, level, self).Where(node => IsAlive(node, now, ownLife));
        if (ranked.FirstOrDefault() is not { } best)
        {
            // Letting itself in does a node no harm; nobody is stopped by what itself says.
            return on && IsAlive(target, now, ownLife) ? target : null;
        }

        if (operation.Attempts.Count == 0 && target.StopSign is { } sign
            && ranked.FirstOrDefault(node => node.Id.Value == sign.Reporter) is { } reporter)
        {
            // It has just reached the devices.
            return reporter;
        }

        int fruitless = FruitlessInARow(operation);
        bool isSound = state.CanCarryOut(best, level, target.Id) == true;
        return fruitless == 0 ? best : ranked.ElementAt(ExecutorTurn.Of(fruitless, levelCount, ranked.Count(), isSound));
    }

    /// <summary>Others go by their leases, and have none before the cluster is assembled. One that restarts is about to exit.</summary>
    public bool IsAlive(NodeRecord node, MonotonicTime now, Incarnation ownLife) =>
        node is { State: NodeLifeState.Up, IsRestarting: false }
        && (node.Id == self ? node.Incarnation == ownLife : grantor.IsGranting(now) && now - contacts.Of(node.Id).LastHeard < settings.Timing.Lease);
}
