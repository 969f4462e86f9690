using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Stops and starts groups: nothing of a departed member is given away before it is proven stopped (S3).</summary>
internal sealed class GroupGenerations(StateContext context, GroupTable groups)
{
    public CommandOutcome Acknowledge(GroupAck ack)
    {
        if (groups.Find(ack.Group) is not { } group
            || group.Phase != GroupPhase.Starting
            || group.Generation.Value != ack.Generation
            || !group.MemberMap.TryGetValue(new MemberId(ack.Member), out GroupMemberRecord? record))
        {
            return context.Refused(
                OutcomeCode.Stale, $"group {ack.Group} does not wait for member {ack.Member} in generation {ack.Generation}");
        }

        record.Acknowledged = group.Generation;
        foreach (GroupMemberRecord member in group.MemberMap.Values)
        {
            if (Mutants.IsOn(context.Mutations, MembershipMutations.ReadyBeforeAllAcknowledged))
            {
                break;
            }

            if (member.Acknowledged != group.Generation)
            {
                return context.Accepted();
            }
        }

        group.Unrecovered = [];
        if (!group.IsKernelHeld && group.DepartedMap.Count > 0)
        {
            Stop(group, [], "the interim generation is recovered; what unfenced members may hold stays blocked");
            TryStart(group);
            return context.Accepted();
        }

        // The group of a service is ready as soon as it is claimed.
        if (!group.IsService)
        {
            group.NoteWorking();
        }

        group.Phase = GroupPhase.Ready;
        group.DepartedMap.Clear();
        context.Emit(new ClusterEvent
        {
            GroupReady = new GroupReadyEvent { Group = group.Name, Generation = group.Generation.Value },
        });
        return context.Accepted();
    }

    public void StopGroupsOf(NodeRecord node)
    {
        foreach (GroupRecord group in groups.Of(node.Id))
        {
            List<MemberId> departed = [];
            foreach (GroupMemberRecord record in group.MemberMap.Values)
            {
                if (record.Member.Node == node.Id)
                {
                    departed.Add(record.Member.Id);
                }
            }

            foreach (MemberId id in departed)
            {
                Depart(group, group.MemberMap[id], clean: false);
            }

            // From here on only the node's fencing counts.
            foreach (DepartedMember held in group.DepartedMap.Values
                .Where(each => each.Member.Node == node.Id && each.Holders.Count > 0).ToArray())
            {
                group.DepartedMap[held.Member.Id] = held with { Holders = [] };
            }

            if (departed.Count > 0)
            {
                Stop(group, departed, $"{node.Name} is down");
                TryStart(group);
            }
            else if (groups.Interim.UnfencedOf(group).Any(gone => gone.Member.Node == node.Id))
            {
                EmitStop(group, [], $"{node.Name} is down"); // Its member had departed before, and now awaits fencing.
                TryStart(group);
            }
        }
    }

    /// <summary>
    /// Marks the departed members of a node as proven stopped where the evidence is enough, and starts what waited for it.
    /// </summary>
    public void ClearDepartedOf(NodeRecord node) => ClearDepartedOf(node, node.Evidence);

    /// <summary>The same on evidence by which the node does not count as fenced.</summary>
    public void ClearDepartedOf(NodeRecord node, Evidence evidence) => ClearDepartedOf(node, evidence, evidence);

    /// <summary>
    /// The same with the strongest evidence so far, and the one that was just found. Services go by the latter, because a fabric
    /// cut outranks a confirmation and a reboot, but leaves an address answering.
    /// </summary>
    public void ClearDepartedOf(NodeRecord node, Evidence evidence, Evidence latest)
    {
        // Older builds try to start every group here.
        foreach (GroupRecord group in context.FeatureLevel >= FeatureLevels.Tolerance ? groups.Of(node.Id) : groups.All)
        {
            bool isTooWeak = group.IsService
                ? !FailoverRules.MovesService(latest, group.RequiredEvidence)
                : evidence < group.RequiredEvidence;
            if (Mutants.IsOn(context.Mutations, MembershipMutations.TakeWeakEvidence))
            {
                isTooWeak = false;
            }

            if (isTooWeak)
            {
                continue;
            }

            List<MemberId> clean = [];
            foreach (DepartedMember departed in group.DepartedMap.Values)
            {
                if (departed.Member.Node == node.Id && departed.Member.Incarnation == node.Incarnation)
                {
                    clean.Add(departed.Member.Id);
                }
            }

            foreach (MemberId id in clean)
            {
                DepartedMember gone = group.DepartedMap[id];
                GroupMember member = group.IsKernelHeld && !gone.Clean
                    ? gone.Member with { Departure = CauseOfFailure(node) }
                    : gone.Member;
                group.DepartedMap[id] = gone with { Clean = true, Member = member };
            }

            TryStart(group);
        }
    }

    public static void Depart(GroupRecord group, GroupMemberRecord record, bool clean)
    {
        group.MemberMap.Remove(record.Member.Id);
        group.DepartedMap.Add(
            record.Member.Id,
            new DepartedMember(record.Member, clean, record.ProcessId, record.ProcessStart)
            {
                RequiresKind = record.RequiresKind,
                LastGeneration = record.TakesInterim ? group.Generation : Generation.Zero,
                WasNewcomer = record.IsNewcomer,
                Summary = record.Summary,
                SummarizedIn = record.Summary.Length > 0 ? group.Generation : Generation.Zero,
            });
    }

    public void Stop(GroupRecord group, List<MemberId> departed, string reason)
    {
        // A group nobody was in has no generation to stop; one that is stopped hears of further departures all the same.
        if (group.Phase == GroupPhase.Empty || (group.Phase == GroupPhase.Stopped && departed.Count == 0))
        {
            group.Phase = GroupPhase.Stopped;
            return;
        }

        EmitStop(group, departed, reason);
    }

    /// <summary>What a stop's reason adds about the processes that a daemon has ended.</summary>
    public string Naming(string ended) => ended.Length > 0 && context.FeatureLevel >= FeatureLevels.Gate ? $": {ended}" : "";

    /// <summary>Stops a group, with an event even if it is stopped already.</summary>
    public void EmitStop(GroupRecord group, List<MemberId> departed, string reason, bool setsAside = false)
    {
        group.Phase = GroupPhase.Stopped;
        GroupStopEvent stop = new() { Group = group.Name, Generation = group.Generation.Value, Reason = reason };
        stop.Departed.AddRange(departed.Select(id => id.Value));
        stop.Unfenced.AddRange(groups.Interim.UnfencedOf(group)
            .Where(gone => gone.LastGeneration == group.Generation).Select(gone => gone.Member.Id.Value));
        stop.SetsAside = setsAside;
        stop.AcceptsExpiredLease = context.FeatureLevel >= FeatureLevels.Tolerance && group.AcceptsExpiredLease;
        context.Emit(new ClusterEvent { GroupStop = stop });
    }

    /// <summary>A suspect node has returned.</summary>
    public void StartWaiting()
    {
        foreach (GroupRecord group in groups.All)
        {
            TryStart(group);
        }
    }

    /// <summary>Whether a large group could start, and waits only for the leader's <see cref="GroupsResume"/>.</summary>
    public bool IsCollecting(GroupRecord group) =>
        context.FeatureLevel >= FeatureLevels.Tolerance
        && group is { IsLarge: true, IsKernelHeld: false }
        && PlanStart(group, wasEmpty: false) is not null;

    /// <summary>Whether a member that joins or leaves now follows a change that is not recovered yet.</summary>
    public bool IsInBurst(GroupRecord group) => group.Phase == GroupPhase.Starting || IsCollecting(group);

    public void StartOrCollect(GroupRecord group, bool wasInBurst, bool wasEmpty = false)
    {
        if (!wasInBurst || !IsCollecting(group))
        {
            TryStart(group, wasEmpty);
        }
    }

    public CommandOutcome Resume()
    {
        foreach (GroupRecord group in groups.All.Where(IsCollecting))
        {
            TryStart(group);
        }

        return context.Accepted();
    }

    public void TryStart(GroupRecord group, bool wasEmpty = false)
    {
        if (PlanStart(group, wasEmpty) is not var (unfenced, purged))
        {
            return;
        }

        GroupMember[] named = UnrecoveredDepartures.Add(group, purged.Select(gone => gone.Member), context.FeatureLevel);
        if (Mutants.IsOn(context.ForgettingMutations, ForgettingMutations.DropUnrecovered))
        {
            group.Unrecovered = [];
        }

        if (group.MemberMap.Count == 0)
        {
            group.DepartedMap.Clear();
            group.Phase = GroupPhase.Empty;
            return;
        }

        Generation next = group.Generation.Next;
        if (Mutants.IsOn(context.Mutations, MembershipMutations.KeepGeneration) && group.Generation != Generation.Zero)
        {
            next = group.Generation;
        }

        group.Generation = next;
        group.Phase = GroupPhase.Starting;
        group.Kind = GroupKinds.OfMembers(group);
        GroupStartEvent start = new() { Group = group.Name, Generation = group.Generation.Value };
        List<GroupMember> bySlot = [.. group.MemberMap.Values.Select(record => record.Member)];
        bySlot.Sort(static (left, right) => left.Slot.CompareTo(right.Slot));
        start.Members.AddRange(bySlot.Select(SavedForms.Of));
        start.Departed.AddRange(named.Select(SavedForms.Of));
        start.Unfenced.AddRange(unfenced.Select(gone => new UnfencedMemberInfo
        {
            Member = SavedForms.Of(gone.Member),
            LastGeneration = gone.WasNewcomer ? 0 : gone.LastGeneration.Value,
            Summary = gone.Summary,
        }));
        foreach (GroupMemberRecord record in group.Members)
        {
            record.IsNewcomer = false;
        }

        // A controller that was away must still learn which members failed, or its kernel would not replay their journals. So a
        // kernel-held group repeats them until all members have acknowledged a generation.
        if (!group.IsKernelHeld)
        {
            Array.ForEach(purged, departed => group.DepartedMap.Remove(departed.Member.Id));
        }

        if (Mutants.IsOn(context.KernelMutations, KernelMutations.ForgetDepartures))
        {
            group.DepartedMap.Clear();
        }

        context.Emit(new ClusterEvent { GroupStart = start });
        if (group.IsService)
        {
            // Its only member has nothing to recover.
            Acknowledge(new GroupAck { Group = group.Name, Generation = next.Value, Member = bySlot[0].Id.Value });
        }
    }

    /// <summary>The departed members that a start would name; null if the group may not start.</summary>
    private (DepartedMember[] Unfenced, DepartedMember[] Purged)? PlanStart(GroupRecord group, bool wasEmpty)
    {
        // A recovery would wait for the suspect node and grant nothing, whereas a stopped group serves its last generation.
        if (group.Phase != GroupPhase.Stopped || (!wasEmpty && groups.HasSuspect(group)))
        {
            return null;
        }

        DepartedMember[] unfenced = groups.Interim.UnfencedIfDue(group);
        DepartedMember[] purged =
            [.. group.DepartedMap.Values.Except<DepartedMember>(unfenced, ReferenceEqualityComparer.Instance)];
        foreach (DepartedMember departed in purged)
        {
            if (Mutants.IsOn(context.Mutations, MembershipMutations.RestartGroupBeforeEvidence))
            {
                break;
            }

            if (!departed.Clean)
            {
                return null;
            }
        }

        return (unfenced, purged);
    }

    /// <summary>While a kernel-held member is not proven stopped, only a new boot is recorded as process-exited.</summary>
    private static DepartureCause CauseOfFailure(NodeRecord node) =>
        node.Evidence == Evidence.ProcessExited ? DepartureCause.Rebooted : DepartureCause.Fenced;
}
