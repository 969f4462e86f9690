using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;

namespace Cluster.Simulation.Matrix;

/// <summary>A machine's member of the supervisors' group, as the supervisor and its daemon keep it.</summary>
internal sealed class SupervisorPresence(Machine machine)
{
    private const string Group = ServiceNames.SupervisorGroup;

    private Daemon? _asked;
    private MonotonicTime _nextAt = MonotonicTime.DistantPast;
    private ulong _joins;

    /// <param name="daemon">The machine's daemon.</param>
    /// <param name="processId">All other supervisors of this machine have exited.</param>
    /// <param name="core">Null if none runs, or it hangs.</param>
    public void Tick(Daemon daemon, int processId, Supervisor? core)
    {
        Incarnation own = daemon.Core.Incarnation;
        GroupRecord? group = daemon.Core.State.FindGroup(Group);
        GroupMemberRecord? member = group?.Members.FirstOrDefault(each => each.Member.Incarnation == own);
        bool isDue = core is not null && machine.Clock.Now >= _nextAt;
        if (group?.Departed.FirstOrDefault(each => !each.Clean && each.Member.Incarnation == own) is { } expelled
            && (expelled.ProcessId != processId || core is not null))
        {
            Leave(daemon, expelled.Member, hasExited: expelled.ProcessId != processId);
        }
        else if (member is null)
        {
            if (isDue && core!.TakesServices)
            {
                Join(daemon, processId);
            }
        }
        else if (member.ProcessId != processId || core is { TakesServices: false, IsEmpty: true })
        {
            Leave(daemon, member.Member, hasExited: member.ProcessId != processId);
        }
        else if (core is not null && group!.Phase == GroupPhase.Starting && member.Acknowledged != group.Generation)
        {
            GroupAck ack = new() { Group = Group, Generation = group.Generation.Value, Member = member.Member.Id.Value };
            Ask(daemon, new Command { GroupAck = ack });
        }

        if (isDue && member?.ProcessId == processId)
        {
            _nextAt = machine.Clock.Now + TimeSpan.FromSeconds(1);
            daemon.Input(now => daemon.Core.MemberReported(new(Group, member.Member.Id, "", Reports: true, [], []), now));
        }
    }

    private void Join(Daemon daemon, int processId)
    {
        _nextAt = machine.Clock.Now + TimeSpan.FromSeconds(1);
        GroupJoin join = new()
        {
            Group = Group,
            Node = machine.Id.Value,
            Incarnation = daemon.Core.Incarnation.Value,
            Endpoint = "supervisor",
            Nonce = daemon.Nonce + ++_joins,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            ProcessId = processId,
            ProcessStart = 1,
            Kind = ServiceNames.SupervisorKind,
            RequiresKind = true,
            Reports = true,
            LateMember = LateMember.Expel,
        };
        Ask(daemon, new Command { GroupJoin = join });
    }

    private void Leave(Daemon daemon, GroupMember member, bool hasExited) => Ask(daemon, new Command
    {
        GroupLeave = new() { Group = Group, Member = member.Id.Value, Evidence = hasExited ? Evidence.ProcessExited : default },
    });

    private void Ask(Daemon daemon, Command command)
    {
        if (_asked != daemon)
        {
            _asked = daemon;
            daemon.Submit(command, _ => _asked = null);
        }
    }
}
