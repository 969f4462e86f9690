using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty to start large groups that collect joins and leaves. Each start lists all members, so one for each change
/// of a burst would cost every node the square of their number, and push the events of other groups out of the log.
/// </summary>
internal sealed class BurstWatch(ClusterState state, DutyLog log, LeaseGrantor grantor) : IDuty
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(250);

    private readonly Proposal _proposal = new(log) { Pause = TimeSpan.FromSeconds(2) };
    private MonotonicTime _nextAt = MonotonicTime.DistantPast;
    private LogIndex _proposedAfter;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        // Quick repeats would fill a log that commits nothing.
        if (now < _nextAt || (state.AppliedIndex == _proposedAfter && !_proposal.IsDue(now)) || !grantor.MayGrant(now))
        {
            return;
        }

        _nextAt = now + s_interval;
        foreach (GroupRecord group in state.Groups)
        {
            if (state.IsCollecting(group))
            {
                Command command = new() { RequiredLevel = FeatureLevels.Tolerance, GroupsResume = new GroupsResume() };
                _proposedAfter = _proposal.TryPropose(command, now) ? state.AppliedIndex : _proposedAfter;
                return;
            }
        }
    }
}
