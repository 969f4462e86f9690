using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The transitions of the running drill: draining, fencing, checking, rejoining. They follow from the log alone, so any leader
/// can carry on. What takes a clock or hearing comes from <see cref="DrillSteward"/> as a <see cref="DrillStep"/>.
/// </summary>
/// <remarks>The fence operation is an ordinary one. The drill only narrows it to one level until that has a result.</remarks>
internal sealed class DrillRun(FenceDrill drill, NodeRecord node, ClusterState state, DrillHost host)
{
    private FenceOperation? Operation => state.FindOperation(new OperationId(drill.Operation));

    private bool HasRejoined => node.Incarnation.Value != drill.Incarnation;

    public void Begin()
    {
        state.Drills.Add(drill);
        drill.HasDrained = !node.IsDraining;
        host.SetDraining(node, true, drill.Request.Who);
        Note($"draining {node.Name}");
    }

    /// <summary>Takes the leader's step for the present phase.</summary>
    public void Take(DrillStep step)
    {
        if (step.TimedOutMs > 0)
        {
            Fail(DrillFailure.OfTimeout(drill, step, node, state));
        }
        else if (drill.Phase == DrillPhase.DrillDraining && DrillRules.WhyNotDrained(node, state) is null)
        {
            Fence();
        }
        else if (drill.Phase == DrillPhase.DrillChecking)
        {
            Checked();
        }
    }

    /// <summary>Draws the consequences of any command that was just applied.</summary>
    public void Follow(Command command, CommandOutcome outcome)
    {
        if (drill.Id < state.Founding.Start.Value)
        {
            Fail(DrillFailure.Interrupted("the cluster was recovered or restored from a backup"));
        }
        else if (drill.Phase == DrillPhase.DrillDraining)
        {
            FollowDraining();
        }
        else if (outcome.Accepted && command.FenceOpen is not null && outcome.Id == drill.Operation
            && (state.FeatureLevel < FeatureLevels.Rules || Operation is not { Phase: FencePhase.Closed }))
        {
            Fail(DrillFailure.Interrupted($"{command.FenceOpen.Requester} asked to fence {node.Name}"), keepsRequest: true);
        }
        else if (outcome.Accepted && command.NodeDown is { } down
            && down.Node != node.Id.Value && drill.Phase != DrillPhase.DrillRejoining)
        {
            OtherFell(state.FindNode(new NodeId(down.Node))!);
        }
        else if (drill.Phase == DrillPhase.DrillFencing)
        {
            FollowFencing();
        }
        else
        {
            FollowReturn(command.NodeJoin);
        }
    }

    private void FollowDraining()
    {
        string? why = HasRejoined ? $"{node.Name} has restarted"
            : DrillRules.WhyNotSpared(node, state) is var (_, reason) ? reason
            : !node.IsDraining ? $"an operator ended the draining of {node.Name}"
            : null;
        if (why is not null)
        {
            Fail(DrillFailure.Interrupted(why));
        }
    }

    private void Fence()
    {
        string? why = !DrillLevels.IsUnchanged(drill.Level, node, state.Topology) ? $"level {drill.Level.Number} was changed"
            : DrillRules.WhyNotSpared(node, state) is var (_, reason) ? reason
            : DrillRules.WhyUnusable(drill.Level, node, state);
        if (why is not null)
        {
            Fail(DrillFailure.Interrupted(why));
            return;
        }

        string purpose = $"drill {drill.Id} of level {drill.Level.Number}";
        string full = drill.Request.Reason.Length > 0 ? $"{purpose}: {drill.Request.Reason}" : purpose;
        drill.Operation = host.OpenReboot(node, full, drill.Request.Who).Id.Value;
        drill.Phase = DrillPhase.DrillFencing;
        Note($"fencing {node.Name} through {DrillLevels.Names(drill.Level)}: operation {drill.Operation}");
    }

    private void FollowFencing()
    {
        // A lost executor is no result: the same level is asked again.
        FenceAttempt? attempt =
            Operation?.Attempts.FirstOrDefault(each => each.Ended && each.Failure != AttemptFailures.Unreported);
        if (attempt is null)
        {
            if (Operation is not { Phase: FencePhase.SeekingEvidence })
            {
                Fail(DrillFailure.Interrupted($"the fence operation ended as {Operation?.Result} before the level had a result"));
            }
            else if (state.FeatureLevel >= FeatureLevels.Intent && Operation is { Hold: HoldCause.Quorum, Attempts.Count: 0 })
            {
                // Another voter has failed, so the cluster needs this node back.
                Fail(DrillFailure.Interrupted($"fencing {node.Name} would now cost the quorum; nothing was switched off"));
            }

            return;
        }

        drill.Phase = DrillPhase.DrillChecking;
        if (FailureOf(attempt) is { } failure)
        {
            // The verdict waits for the check: a level that missed its node may have hit another one.
            (drill.Failure, drill.Cause, drill.Remedy) = (attempt.Failure, failure.Cause, failure.Remedy);
            Note($"{failure.Cause}; checking the other nodes");
            return;
        }

        drill.Evidence = attempt.Evidence;
        Note($"{node.Name} is fenced ({Words.Of(attempt.Evidence)}); checking the other nodes");
    }

    private DrillFailure? FailureOf(FenceAttempt attempt)
    {
        if (!attempt.Succeeded)
        {
            return DrillFailure.OfAttempt(attempt, node.Name);
        }

        IEnumerable<string> used = attempt.Devices.Count > 0 ? attempt.Devices : StoredText.Devices(attempt.Device);
        bool isSame = used.Order(StringComparer.Ordinal).SequenceEqual(drill.Level.Devices.Select(device => device.Name))
            && DrillLevels.IsUnchanged(drill.Level, node, state.Topology);
        return isSame ? null : new DrillFailure(
            $"{node.Name} was fenced by {string.Join(", ", used)}, which is not level {drill.Level.Number} as the drill found it",
            "give all daemons the same devices, and change none during a drill");
    }

    private void Checked()
    {
        if (drill.Cause.Length > 0)
        {
            drill.Phase = DrillPhase.DrillFencing;
            Fail(new DrillFailure(drill.Cause, drill.Remedy));
            return;
        }

        drill.Phase = DrillPhase.DrillRejoining;

        // Cutting the wrong port silences no node, and two exchanged ports read as the right ones would. Only a person can tell.
        Note(drill.Evidence == Evidence.FabricCut
            ? $"no other node fell silent; {node.Name} is only cut off: check that it, and no other node, has lost its access, "
                + "then reboot it by hand"
            : $"no other node fell silent; waiting for {node.Name} to boot");
    }

    private void FollowReturn(NodeJoin? join)
    {
        if (HasRejoined)
        {
            // In the entry of the join itself, so that lock managers which start with the machine are not refused.
            Undrain();
        }

        if (drill.Phase != DrillPhase.DrillRejoining)
        {
            return;
        }

        bool isOff = drill.Evidence == Evidence.ObservedOff && !HasRejoined;
        bool runsOn = isOff && join is { KnowsOfFence: true } && join.Node == node.Id.Value && join.BootId == drill.BootId;
        if (runsOn || (HasRejoined && (node.BootId == drill.BootId || node.BootId.Length == 0)))
        {
            state.Drills.Revoke(node.Id, drill.Level.Number);
            Fail(DrillFailure.SameBoot(drill, node.Name));
        }
        else if (isOff && Operation?.Result == "on-failed")
        {
            Fail(DrillFailure.NotSwitchedOn(drill, node.Name));
        }
        else if (HasRejoined && node is { State: NodeLifeState.Up, AwaitsUnfencing: false })
        {
            LevelProof proof = new() { Level = drill.Level, Drill = drill.Id, AtUnixMs = host.NowUnixMs };
            proof.Identities.AddRange(node.Identities);
            state.Drills.Prove(node.Id, proof);
            Note($"{node.Name} is back on a new boot: level {drill.Level.Number} is proven");
            state.Drills.End(DrillResult.DrillPassed);
        }
    }

    private void OtherFell(NodeRecord other)
    {
        if (Operation is { Attempts.Count: 0 } || state.OpenOperation(other.Id, other.Incarnation) is { IsAskedFor: true })
        {
            Fail(DrillFailure.Interrupted($"{other.Name} went down for a reason other than the drill"));
            return;
        }

        // If the two are exchanged, fencing the other node switches this one off. That is not risked where this one is known to
        // have survived its own device, or where it would cost the quorum.
        bool distrustsOther = drill.Evidence == Evidence.None
            && (drill.Failure == AttemptFailures.OffWhileRunning || state.WouldLoseQuorum(node));
        host.Distrust(node, DrillLevels.KeysOf(drill.Level, state.Topology));
        state.Drills.Revoke(node.Id, drill.Level.Number);
        if (distrustsOther)
        {
            host.Distrust(other, CounterpartsOf(other));
        }

        Fail(DrillFailure.OfBystander(drill, node.Name, other.Name, distrustsOther));
    }

    /// <summary>Another node's devices at the drill's level. Those of files have no level here, so all count.</summary>
    private IEnumerable<DeviceKey> CounterpartsOf(NodeRecord other) => state.Topology.Names(other)
        ? DrillLevels.Of(other, state.Topology, []).Where(level => level.Number == drill.Level.Number)
            .SelectMany(level => DrillLevels.KeysOf(level, state.Topology))
        : other.DeviceTrust.Where(trust => trust.IsOfFile).Select(DeviceKey.Of);

    private void Fail(DrillFailure failure, bool keepsRequest = false)
    {
        if (!keepsRequest && Operation is { Phase: FencePhase.SeekingEvidence } operation)
        {
            // From here on it is like an operation that the cluster opened: a node that proves itself stopped may rejoin.
            operation.IsAskedFor = false;
        }

        (drill.Cause, drill.Remedy) = (failure.Cause, failure.Remedy);
        Undrain();
        Note($"failed: {failure.Cause}");
        state.Drills.End(DrillResult.DrillFailed);
    }

    private void Undrain()
    {
        if (drill.HasDrained)
        {
            drill.HasDrained = false;
            host.SetDraining(node, false, drill.Request.Who);
        }
    }

    private void Note(string text) => drill.Steps.Add(new DrillEntry { AtUnixMs = host.NowUnixMs, Text = text });
}
