using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/*
A copy of the state does not know what was decided after it. So whoever goes on from one takes for granted what is worst:
- Every node may have had another life since, and that may have been in any group. It counts as up until the detector finds it silent, each group waits for it, and neither another boot nor the end
  of the processes that the copy knows proves anything: the machine may have booted anew before that life began. What counts is a fence device or a human's word (S3).
- What was numbered since is left out: log indexes, and with them incarnations, members, operations and positions of events, go on from the founding's own start (S5); generations of groups go on
  further up, and with them tokens (S6).
- What the copy does not know at all, nodes and groups of later, can't be named here. New groups see to themselves (GroupTable.Add); of nodes that were added since, the operator must know.
Nodes that were not up in the copy are put in maintenance: they may have left for good long ago, and nobody switches them off by himself for what they might have done since.
*/

/// <summary>Makes the state with which a cluster is founded anew from a copy of its state. Equal copies and plans give equal states.</summary>
public static class Refounding
{
    /// <summary>The state that a log holds: its snapshot and all entries after it, whether or not they were committed. Nobody is left who could say otherwise.</summary>
    /// <param name="founders">The nodes that the log begins with.</param>
    /// <param name="log">What storage found.</param>
    /// <returns>The state, and the index that it stands for.</returns>
    /// <exception cref="FeatureLevelException">The state is beyond this build.</exception>
    /// <exception cref="InvalidOperationException">The log does not fit the founders.</exception>
    public static (byte[] State, LogIndex Index) StateOf(IReadOnlyList<ConfiguredNode> founders, RecoveredLog log) =>
        StateOf(founders, log, ConsensusEngine.BuiltIn);

    /// <summary>The same for the log of any engine: which commands were refused depends on it.</summary>
    public static (byte[] State, LogIndex Index) StateOf(IReadOnlyList<ConfiguredNode> founders, RecoveredLog log, ConsensusEngine engine)
    {
        ClusterState state = new(founders) { Engine = EngineTraits.Of(engine) };
        if (log.Snapshot is { } snapshot)
        {
            state.Restore(snapshot.State, snapshot.Meta.Index, snapshot.Meta.Configuration);
        }

        List<ClusterEvent> events = [];
        foreach (LogEntry entry in log.Entries)
        {
            if (entry.Index > state.AppliedIndex)
            {
                state.Apply(entry, events);
                events.Clear();
            }
        }

        return (state.Save(), state.AppliedIndex);
    }

    /// <summary>Makes the new state.</summary>
    /// <param name="state">The copy: what <see cref="ClusterState.Save"/> gave.</param>
    /// <param name="plan">How.</param>
    /// <exception cref="InvalidOperationException">The copy can't be gone on from; the message says why.</exception>
    public static RefoundedState Begin(ReadOnlyMemory<byte> state, RefoundingPlan plan)
    {
        SavedState saved = SavedState.Parser.WithDiscardUnknownFields(true).ParseFrom(state.Span);
        ulong former = Founding.In(state).Number;
        if (saved.FeatureLevel < FeatureLevels.Fencing)
        {
            throw new InvalidOperationException(
                $"the state has feature level {saved.FeatureLevel}, from a time when a node ran an old release; recovery and restore need level {FeatureLevels.Fencing} or later");
        }

        Invariant.Check(plan.Founding.Start.Value > saved.AppliedIndex && plan.Founding.Number > former, "a later recovery starts beyond all indexes of the earlier ones");
        uint common = CommonLevel(saved);
        List<string> unproven = [];
        foreach (SavedNode node in saved.Nodes)
        {
            (node.SuspectIndex, node.SilentSinceUnixMs, node.Confirmation) = (0, 0, null);
            (node.SignOfDeath, node.StopSign) = ("", null);
            CloseOperations(saved, node, "superseded", plan, onlyDeferred: true);
            if (node.Id == plan.Survivor.Value)
            {
                continue;
            }

            // That it stopped holding nothing says nothing of later incarnations. Only a node that goes down gets a fence.
            if (node is { StrandedIndex: > 0, State: SavedLifeState.NodeDown }
                && !saved.Operations.Any(each => each.Node == node.Id && each.Phase != SavedFencePhase.FenceClosed))
            {
                (node.State, node.DownReason) = (SavedLifeState.NodeUp, "");
            }

            node.StrandedIndex = 0;
            if (plan.Stopped.Contains(new NodeId(node.Id)) && saved.Groups.All(group => group.RequiredEvidence <= Evidence.ConfirmedByHuman))
            {
                CountAsStopped(saved, node, plan);
            }
            else
            {
                node.FeatureLevel = node.State == SavedLifeState.NodeAbsent ? common : node.FeatureLevel;
                CountAsRunning(saved, node, plan);
                unproven.Add(node.Name);
                LeaveOffIfLost(saved, node, plan);
            }
        }

        foreach (SavedOperation operation in saved.Operations.Where(each => each.Release is not null))
        {
            // The machine may have run again since the copy was made (S10).
            operation.Release.IsFinished = true;
        }

        ulong leftOut = (plan.Founding.Number - former) * Founding.GenerationsLeftOut;
        foreach (SavedGroup group in saved.Groups.Concat(saved.ForgottenGroups))
        {
            // Since the copy it may have been forgotten, and have returned above the floor.
            group.Generation = Math.Max(group.Generation, saved.GenerationFloor);
            Stop(group, leftOut, saved.FeatureLevel);
        }

        // Until it is first raised, Founding.Forgotten is the floor.
        saved.GenerationFloor += saved.GenerationFloor == 0 ? 0 : leftOut;

        foreach (SavedDevice device in saved.Devices)
        {
            device.Config.Disabled |= plan.DisablesDevices;
        }

        var configuration = new ClusterConfiguration(plan.Voters);
        saved.AppliedIndex = plan.Founding.Start.Value;
        saved.Epoch = plan.Founding.Start.Value;
        saved.Voters = SavedForms.Of(configuration);
        Tell(saved, plan);

        // Read as any other, so that what can't be a state is found here, and written in the one form that equal states have.
        ClusterState begun = new([]);
        begun.Restore((byte[])[.. saved.ToByteArray(), .. plan.Founding.ToSaved()], plan.Founding.Start, configuration);
        return new RefoundedState(plan.Founding.Start, configuration, begun.Save(), unproven);
    }

    /// <summary>
    /// A copy made during the startup grace is below the level that its members support. A node that never joined gets a stand-in
    /// incarnation here, which would otherwise hold the level back for good.
    /// </summary>
    private static uint CommonLevel(SavedState state) => state.Nodes
        .Where(node => node.State is SavedLifeState.NodeUp or SavedLifeState.NodeDown or SavedLifeState.NodeFenced)
        .Select(node => node.FeatureLevel)
        .DefaultIfEmpty()
        .Min();

    /// <summary>Former voters that were powered on with their old data could form the old cluster again.</summary>
    private static void LeaveOffIfLost(SavedState state, SavedNode node, RefoundingPlan plan)
    {
        bool wasVoter = state.Voters is null ? node.IsFounder : state.Voters.Voters.Contains(node.Id);
        if (!wasVoter || plan.Voters.Contains(new NodeId(node.Id)) || state.FeatureLevel < FeatureLevels.Tolerance)
        {
            return;
        }

        (node.FencesInARow, node.IsInRebootLoop, node.IsLeftOff) = (0, false, true);
        foreach (SavedOperation operation in state.Operations)
        {
            if (operation is { Kind: FenceKind.Reboot, Phase: not SavedFencePhase.FenceClosed } && operation.Node == node.Id)
            {
                operation.Kind = FenceKind.Off;
            }
        }
    }

    private static void CountAsRunning(SavedState state, SavedNode node, RefoundingPlan plan)
    {
        // Without a known boot it joins only once it is proven stopped (NodeSuccession.IsOfForgottenPast).
        node.BootId = "";
        node.SelfFencingMs = 0;
        node.Successor = null;
        node.RestartIndex = 0;
        if (node.State is not (SavedLifeState.NodeUp or SavedLifeState.NodeDown))
        {
            CloseOperations(state, node, "superseded", plan);
            node.State = SavedLifeState.NodeUp;
            node.Incarnation = plan.Founding.StandInFor(new NodeId(node.Id));
            node.Nonce = 0;
            node.Evidence = Evidence.None;
            node.ConfirmedBy = "";
            node.ConfirmedFrom = "";
            node.DownReason = "";
            node.AwaitsUnfencing = false;
            node.FeatureLevel = Math.Max(node.FeatureLevel, state.FeatureLevel);
            node.Maintenance = true;
        }

        foreach (SavedGroup group in state.Groups)
        {
            foreach (SavedDeparted departed in group.Departed.Where(departed => departed.Member.Node == node.Id))
            {
                departed.Member.Incarnation = node.Incarnation;
            }

            GroupMemberInfo standIn = new()
            {
                Member = plan.Founding.StandInFor(new NodeId(node.Id)),
                Slot = FreeSlot(group),
                Node = node.Id,
                NodeName = node.Name,
                Incarnation = node.Incarnation,
            };

            // No process has the number 0, so the end of one proves nothing.
            group.Departed.Add(new SavedDeparted { Member = standIn });
        }
    }

    private static void CountAsStopped(SavedState state, SavedNode node, RefoundingPlan plan)
    {
        CloseOperations(state, node, "confirmed", plan);
        if (node.State is SavedLifeState.NodeUp or SavedLifeState.NodeDown or SavedLifeState.NodeFenced)
        {
            // What a device had observed says nothing of later lives: they rest on the word alone.
            node.State = SavedLifeState.NodeFenced;
            node.Evidence = Evidence.ConfirmedByHuman;
            node.ConfirmedBy = plan.Who;
            node.ConfirmedFrom = "";
            node.ChangedAtUnixMs = plan.AtUnixMs;
        }

        foreach (SavedGroup group in state.Groups)
        {
            foreach (SavedMember member in group.Members.Where(member => member.Member.Node == node.Id).ToArray())
            {
                group.Members.Remove(member);
                group.Departed.Add(new SavedDeparted { Member = member.Member, ProcessId = member.ProcessId, ProcessStart = member.ProcessStart });
            }

            foreach (SavedDeparted departed in group.Departed.Where(departed => departed.Member.Node == node.Id))
            {
                if (group.KernelLockSpace.Length > 0 && !departed.Clean)
                {
                    departed.Member.Departure = DepartureCause.Fenced;
                }

                departed.Clean = true;
            }
        }
    }

    private static void CloseOperations(
        SavedState state, SavedNode node, string result, RefoundingPlan plan, bool onlyDeferred = false)
    {
        foreach (SavedOperation operation in state.Operations.Where(
            each => each.Node == node.Id && each.Phase != SavedFencePhase.FenceClosed && (each.IsDeferred || !onlyDeferred)))
        {
            operation.Phase = SavedFencePhase.FenceClosed;
            operation.Result = result;
            operation.ClosedAtUnixMs = plan.AtUnixMs;
            operation.ClosedIndex = plan.Founding.Start.Value;
            operation.Hold = HoldCause.None;
            operation.HoldDetail = "";
        }
    }

    private static void Stop(SavedGroup group, ulong leftOut, uint featureLevel)
    {
        group.Generation += leftOut;
        if (group.Generation > Founding.GreatestGeneration - Founding.GenerationsLeftOut)
        {
            throw new InvalidOperationException(
                $"group {group.Name} would start at generation {group.Generation}, but fencing tokens end at generation {Founding.GreatestGeneration}; create a new cluster under another name, with new lock spaces");
        }

        if (group.Members.Count == 0 && group.Departed.All(departed => departed.Clean))
        {
            GroupRecord emptied = SavedForms.ToGroup(group);
            UnrecoveredDepartures.Add(emptied, emptied.Departed.Select(departed => departed.Member), featureLevel);
            group.Unrecovered.Clear();
            group.Unrecovered.AddRange(emptied.Unrecovered.Select(SavedForms.Of));
            group.Departed.Clear();
            group.Phase = SavedGroupPhase.GroupEmpty;
        }
        else
        {
            group.Phase = SavedGroupPhase.GroupStopped;
        }
    }

    private static int FreeSlot(SavedGroup group)
    {
        int slot = 0;
        while (group.Members.Any(member => member.Member.Slot == slot) || group.Departed.Any(departed => departed.Member.Slot == slot))
        {
            slot++;
        }

        return slot;
    }

    /// <summary>The new voters are told as those of any change, so that the history shows where the cluster was founded anew.</summary>
    private static void Tell(SavedState state, RefoundingPlan plan)
    {
        VotersChangedEvent changed = new();
        changed.Voters.AddRange(state.Voters.Voters);
        changed.Votes.AddRange(state.Voters.Votes);
        state.LastEvent = new SavedPosition { Index = plan.Founding.Start.Value, Ordinal = 1 };
        state.Events.Add(new ClusterEvent
        {
            Index = plan.Founding.Start.Value,
            Ordinal = 1,
            AtUnixMs = plan.AtUnixMs,
            Epoch = state.Epoch,
            VotersChanged = changed,
        });
    }
}
