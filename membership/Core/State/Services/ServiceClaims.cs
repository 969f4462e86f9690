using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// A node holds a service as the only member of a kernel-held group. So the rules of <see cref="KernelGroupRules"/> end a claim:
/// a release, fencing or a reboot. The member has no process and reports no health, so its supervisor may stay away for any time.
/// See docs/decisions/0018-a-service-is-held-by-its-machine.md.
/// </summary>
internal sealed class ServiceClaims(
    StateContext context,
    SettingsTable settings,
    GroupTable groups,
    GroupGenerations generations,
    GroupJoins joins,
    FenceGate gate,
    RunningFences runningFences,
    FenceRequests fences)
{
    /// <summary>Claims, keeps or releases the service, as the report asks.</summary>
    /// <returns>Why that is refused; null if it was done.</returns>
    public CommandOutcome? Decide(ServiceReport report, NodeRecord node, ulong serviceVersion)
    {
        GroupRecord? group = groups.Find(ServiceNames.GroupOf(report.Name));
        if (group?.Members.FirstOrDefault(each => each.Member.Node == node.Id) is not { } own)
        {
            return report.Holds ? Claim(report, node, serviceVersion) : null;
        }

        if (!report.Holds)
        {
            own.Member = own.Member with { Departure = DepartureCause.Left };
            GroupGenerations.Depart(group, own, clean: true);
            generations.Stop(group, [own.Member.Id], $"{node.Name} has stopped the service");
            generations.TryStart(group);
        }
        else if (report.FenceReason.Length > 0)
        {
            RequestFence(report, node, group);
        }
        else if (report.IsUnblocked)
        {
            runningFences.Unblocked(node, group);
            if (report.Works)
            {
                group.NoteWorking();
            }
        }

        return null;
    }

    /// <summary>It is repeated after each failed stop. Older levels record no hold, and limit no drained node.</summary>
    private void RequestFence(ServiceReport report, NodeRecord node, GroupRecord group)
    {
        if (context.FeatureLevel >= FeatureLevels.Gate || (!node.IsShuttingDown && gate.MayBeStopped(node)))
        {
            fences.Open(new FenceOpen
            {
                Node = node.Id.Value,
                Kind = settings.Values.Fencing.OnDown,
                Reason = report.FenceReason,
                Requester = FenceOperation.ByCluster,
                Limited = !node.IsDraining,
                Cause = FenceCause.FailedStop,
                Group = group.Name,
                HasNoSuccessor = report.HasNoSuccessor,
            });
        }
    }

    private CommandOutcome? Claim(ServiceReport report, NodeRecord node, ulong serviceVersion)
    {
        string name = ServiceNames.GroupOf(report.Name);
        if (groups.Find(name) is { Phase: not GroupPhase.Empty })
        {
            return context.Refused(OutcomeCode.Conflict, $"service {report.Name} is held by a node that is not proven stopped");
        }

        if (report.ServiceVersion != serviceVersion)
        {
            return context.Refused(OutcomeCode.Conflict, $"service {report.Name} was changed meanwhile; read it again");
        }

        if (joins.RefuseToHold(node, name) is { } refusal)
        {
            return refusal;
        }

        GroupRecord group = groups.Find(name) ?? groups.Add(name, Evidence.ConfirmedByHuman, ServiceNames.HolderKind);
        group.KernelLockSpace = name;
        MemberId id = new(context.Index.Value);
        GroupMember member = new(id, GroupTable.LowestFreeSlot(group), node.Id, node.Name, node.Incarnation, "")
        {
            BootId = node.BootId,
        };
        group.MemberMap.Add(id, new GroupMemberRecord(member, 0, 0, 0) { Kind = ServiceNames.HolderKind });
        generations.Stop(group, [], $"{node.Name} claims the service");
        generations.TryStart(group, wasEmpty: true);
        return null;
    }
}
