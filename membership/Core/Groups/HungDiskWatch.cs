using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty to have a node fenced whose hung disk keeps a group stopped on all nodes (L7). Its daemon can't learn that
/// its member was expelled, so it neither ends that process nor reports the exit, and only a fence gives evidence (L8).
/// </summary>
internal sealed class HungDiskWatch(ClusterState state, MemberPenalties penalties, LeaseGrantor grantor) : IDuty
{
    // The member has had its group's whole deadline before.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private (MemberId Member, MonotonicTime Since, PenaltyTurn Turn)? _wait;

    void IDuty.TenureBegan() => _wait = null;

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _wait = null;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (host.Stall is not { CommitsStopped: false } stall || !grantor.IsGranting(now)
            || Awaited(stall) is not var (group, member))
        {
            _wait = null;
        }
        else if (_wait is not { } wait || wait.Member != member.Id)
        {
            _wait = (member.Id, now, new PenaltyTurn());
        }
        else if (now - wait.Since > s_patience && wait.Turn.TryTake(penalties, now))
        {
            string reason = $"its disk hangs, so it can't show that member {member.Id.Value} of group {group.Name} has ended";
            penalties.Fence(FenceCause.LateHolder, group, member, reason, now);
        }
    }

    private (GroupRecord Group, GroupMember Member)? Awaited(LogStall stall)
    {
        foreach (GroupRecord group in state.Groups.Where(
            each => each is { Phase: GroupPhase.Stopped, Name: not ServiceNames.SupervisorGroup }))
        {
            foreach (DepartedMember gone in group.Departed)
            {
                if (gone is { Clean: false, Summary.Length: 0 }
                    && stall.Nodes.Contains(new StalledNode(gone.Member.Node, LogStallCause.FollowerDisk))
                    && state.FindNode(gone.Member.Node) is { State: NodeLifeState.Up } node
                    && node.Incarnation == gone.Member.Incarnation
                    && group.Members.Any(each => each.Member.Node != node.Id))
                {
                    return (group, gone.Member);
                }
            }
        }

        return null;
    }
}
